import { type CommandForm, withOptions } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'

const MAX_PORT = 65_535

export const playgroundCommands: readonly CommandForm[] = [
  withOptions({
    words: 'playground',
    help: 'Open a Kafka course and sandbox whose cluster runs in the browser',
    options: {
      port: { value: 'PORT', help: 'Serve the site on this port (default: a free port)' },
      'no-browser': { help: 'Print the URL without opening it' },
      output: { value: 'DIR', help: 'Write the static site to this directory, and exit' },
    },
    run: async (call) => {
      const [port, directory] = [call.integer('port', MAX_PORT), call.value('output')]
      if (directory !== undefined && port !== undefined) {
        throw new UsageError('--port cannot be used with --output')
      }
      const { serveSite, writeSite } = await import('./playground-site.ts')
      if (directory === undefined) return serveSite(port ?? 0, call)
      const url = await writeSite(directory)
      return { json: { url }, lines: [url] }
    },
  }),
]
