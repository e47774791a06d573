// Child process of CommandLine. Runs the command for each argument list from its parent, and sends
// back the exit code and output.
import { runCommand } from '../../../src/tools/cli/command.ts'

const exit = process.exit.bind(process)
process.on('disconnect', () => exit())
// Each run adds listeners.
process.setMaxListeners(0)
for (const stream of [process.stdout, process.stderr]) stream.setMaxListeners(0)

process.on('message', (args: string[]) => {
  const printed = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    process[name].write = (text: string | Uint8Array, ...rest: unknown[]) => {
      printed[name] += text
      const done = rest.at(-1)
      if (typeof done === 'function') done()
      return true
    }
  }
  process.exit = ((exitCode: number) => process.send!({ exitCode, ...printed })) as never
  runCommand(args)
})
