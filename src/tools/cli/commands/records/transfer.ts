import { type CommandForm, withOptions } from '../../context/command.ts'
import { TOPIC_ALIASES } from '../common/common-options.ts'
import { exportOptions, generateOptions, importOptions } from './options.ts'

export const transferCommands: readonly CommandForm[] = [
  withOptions({
    words: 'export',
    args: ['TOPIC', '[FILE]'],
    help: 'Write the records of a topic and their schemas as JSON Lines (default: to stdout)',
    options: exportOptions,
    aliases: { '--max': '--num' },
    run: async (call) => (await import('./export-topic.ts')).exportTopic(call),
  }),
  withOptions({
    words: 'import',
    args: ['TOPIC', 'FILE'],
    help: 'Produce an export, or the rows of a JSON, CSV, TSV, text or Avro file; - reads stdin',
    options: importOptions,
    examples: [
      ['samsa import rides rides.csv --rate 5 --loop', 'Send five rows a second'],
      ['samsa import rides rides.csv --timestamp-field at --speed 60', 'Replay an hour per minute'],
    ],
    run: async (call) => (await import('./import-file.ts')).importFile(call),
  }),
  withOptions({
    words: 'generate',
    args: ['TOPIC'],
    help: "Produce random records from a schema or a JSON template (default: from the topic's schema)",
    options: generateOptions,
    aliases: {
      ...TOPIC_ALIASES,
      '--count, --max-messages, --iterations': '--num',
      '--seed': '--random-seed',
    },
    excessHint: 'specify a file with --template FILE or --schema FILE',
    hints: { '--loop': 'with --rate and without --num, this command runs until Ctrl-C' },
    examples: [
      ['samsa generate orders --rate 10', 'Use the subject orders-value, until Ctrl-C'],
      ['samsa generate clicks --template click.json -n 1000', 'Use a template'],
    ],
    run: async (call) => (await import('./generate-records.ts')).generateRecords(call),
  }),
]
