// Runs many nodes in one process, which saves the CPU time of starting and warming up Node for each.
// It prints its port. A connection sends the tab-separated arguments of `samsa start` in one line, and
// receives the node's output. The end of its input stops the node, which then closes the connection.
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { parseCommandLine } from '../../../src/cli/program.js'
import { buildConfiguration } from '../../../src/cli/start/options/configuration.js'
import { startPlainBroker, startPlainController } from '../../../src/cli/start/plain-node.js'
import { createLogger } from '../../../src/cli/terminal/log.js'
import { NodeDisk } from '../../../src/env/disk/node-disk.js'

async function runNode(socket: Socket): Promise<void> {
  const input = createInterface(socket)
  const stopRequested = new Promise((resolve) => input.on('close', resolve).on('error', resolve))
  const [line] = (await once(input, 'line')) as [string]
  const invocation = await parseCommandLine(line.split('\t'))
  if (invocation.kind !== 'start') throw new Error(`Expected a start command, but received ${line}`)
  const { logLevel = 'info', profile, clusterId, consolePort, seeds } = invocation.args
  const disk = new NodeDisk()
  const options = {
    ...buildConfiguration(invocation.args, disk, disk, {}),
    disk,
    clusterId,
    logger: createLogger(logLevel, 'json', (text) => socket.write(text)),
    onFailure: () => input.close(),
  }
  // A node that is still waiting for its controller cannot be stopped, so the test continues without it.
  const abandon = () => socket.end()
  socket.on('end', abandon)
  const node =
    options.properties.get('process.roles') === 'controller'
      ? await startPlainController(options)
      : await startPlainBroker({ ...options, profile, consolePort, seeds })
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
