import type { CommandForm } from './command.js'

export const transferCommands: readonly CommandForm[] = [
  {
    words: 'export',
    args: ['TOPIC', '[FILE]'],
    help: 'Write the records of a topic and their schemas as JSON Lines (default: to stdout)',
    options: {
      partition: { value: 'N', help: 'Export only this partition' },
      'schema-registry': {
        value: 'URL',
        help: 'Look up schemas in this registry (default: the _schemas topic)',
      },
    },
    run: async (call) => (await import('./export-topic.js')).exportTopic(call),
  },
  {
    words: 'import',
    args: ['TOPIC', 'FILE'],
    help: 'Produce the records of an export, or of another JSONL, CSV or TSV file; - reads JSONL from stdin',
    options: {
      'skip-schemas': { help: 'Do not register the schemas in the file, and keep all schema ids' },
    },
    run: async (call) => (await import('./import-file.js')).importFile(call),
  },
]
