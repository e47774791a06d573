// Runs many nodes in one process, which saves the CPU time of starting and warming up Node for each.
// It prints its port. A connection sends the tab-separated arguments of `samsa start` in one line, and
// receives the node's output. The end of its input stops the node, which then closes the connection.
import '../../support/poisons.ts'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { parseCommandLine } from '../../../src/tools/cli/program.ts'
import { OwnRecord } from '../../../src/tools/cli/start/own-record.ts'
import { startNodes } from '../../../src/tools/cli/start/start-nodes.ts'
import { createLogger } from '../../../src/tools/cli/terminal/log.ts'

async function runNode(socket: Socket): Promise<void> {
  const input = createInterface(socket)
  const stopRequested = new Promise((resolve) => input.on('close', resolve).on('error', resolve))
  const [line] = (await once(input, 'line')) as [string]
  const invocation = await parseCommandLine(line.split('\t'))
  if (invocation.kind !== 'start') throw new Error(`Expected a start command, but received ${line}`)
  const { args } = invocation
  const logger = createLogger(args.logLevel ?? 'info', 'json', (text) => socket.write(text))
  // A node that is still waiting for its controller cannot be stopped, so the test continues without it.
  const abandon = () => socket.end()
  socket.on('end', abandon)
  const node = await startNodes(args, new OwnRecord({}), logger, () => input.close())
  socket.off('end', abandon).write('samsa is ready\n')
  await stopRequested
  await node.close()
}

const server = createServer({ allowHalfOpen: true }, (socket) => {
  socket.on('error', () => socket.destroy())
  runNode(socket).then(
    () => socket.end(),
    (error) => socket.end(`${error}\n`),
  )
})
server.listen(0, '127.0.0.1', () => console.log(String((server.address() as AddressInfo).port)))
process.stdin.resume().on('end', () => process.exit())
