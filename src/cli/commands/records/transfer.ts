import type { CommandForm } from '../../context/command.js'
import type { OptionSyntax } from '../../parsing/parser.js'
import {
  corruptOption,
  filterOptions,
  fromOption,
  localSchemaOptions,
  recordOptions,
  subjectOptions,
  untilOption,
} from '../common/record-options.js'

const renumberOption = (part: string): OptionSyntax => ({
  value: 'MODE',
  help: `Select the ${part}s in which to update a changed schema id: none, decodable or all (default: detect, and stop if ambiguous)`,
})

const rateOption: OptionSyntax = {
  value: 'N',
  help: 'Records per second, such as 0.5 or 1000 (default: unlimited)',
}

export const transferCommands: readonly CommandForm[] = [
  {
    words: 'export',
    args: ['TOPIC', '[FILE]'],
    help: 'Write the records of a topic and their schemas as JSON Lines (default: to stdout)',
    options: {
      partition: { value: 'N', help: 'Export only this partition' },
      from: fromOption,
      until: untilOption,
      max: { value: 'N', help: 'Maximum records in total (default: unlimited)' },
      last: { value: 'N', help: 'Export only the newest N matching records' },
      uncommitted: recordOptions.uncommitted!,
      ...filterOptions,
      ...localSchemaOptions,
      'schema-registry': {
        value: 'URL',
        help: 'Look up schemas in this registry (default: the _schemas topic)',
      },
      'skip-schemas': { help: 'Do not include schemas' },
      'on-corrupt': corruptOption('fail'),
    },
    run: async (call) => (await import('./export-topic.js')).exportTopic(call),
  },
  {
    words: 'import',
    args: ['TOPIC', 'FILE'],
    help: 'Produce an export, or the rows of a JSON, CSV, TSV, text or Avro file; - reads stdin',
    options: {
      'dry-run': { help: 'Check the file and show its first records, without writing' },
      resume: {
        value: 'TOKEN',
        help: 'Continue after a failed write, with the token from its error',
      },
      'partition-by-key': { help: 'Partition by key, and ignore the partitions in the file' },
      format: {
        value: 'FORMAT',
        help: 'Read json, documents (indented JSON), csv, tsv or lines (default: detect)',
      },
      'array-field': { value: 'FIELD', help: 'Read the rows from this array in a JSON document' },
      'key-separator': {
        value: 'TEXT',
        help: 'Split each line into a key and a value at this text; \\t is a tab',
      },
      'null-marker': {
        value: 'TEXT',
        help: 'Store a key or value of a line as null if it equals this text (default: none)',
      },
      delimiter: { value: 'CHARACTER', help: 'Split cells at this character (default: detect)' },
      quoting: {
        value: 'MODE',
        help: 'Let quotes enclose cells (csv), or read them as text (none) (default: csv)',
      },
      'start-line': {
        value: 'N',
        help: 'Skip the title or comments before this line of a table (default: 1)',
      },
      'first-row': {
        value: 'KIND',
        help: 'Read the first row as header or data (default: detect; data with --columns)',
      },
      columns: { value: 'NAMES', help: 'Name the columns, separated by commas' },
      rows: {
        value: 'KIND',
        help: 'Read rows as events (whole values) or records (key and value fields) (default: detect)',
      },
      'key-field': { value: 'FIELD', help: 'Take the key from this column or JSON path' },
      'timestamp-field': { value: 'FIELD', help: 'Take the timestamp from this column or path' },
      'timestamp-unit': {
        value: 'UNIT',
        help: 'Unit of numeric timestamps: s, ms, us, ns, or date for 20260115',
      },
      rate: rateOption,
      speed: {
        value: 'FACTOR',
        help: 'Replay from now, with the gaps between the timestamps divided by this factor',
      },
      'shift-field': {
        value: 'FIELD',
        help: 'Move the time in this field of the value to the time of the replay',
        multiple: true,
      },
      loop: { help: 'Repeat the file until Ctrl-C or --num' },
      num: { value: 'N', help: 'Stop after this number of records (default: unlimited)' },
      ...subjectOptions('value'),
      'skip-schemas': { help: 'Do not register the schemas in the file, and keep all schema ids' },
      'schema-registry': {
        value: 'URL',
        help: 'Register schemas with this registry (default: the _schemas topic)',
      },
      'renumber-keys': renumberOption('key'),
      'renumber-values': renumberOption('value'),
    },
    examples: [
      ['samsa import rides rides.csv --rate 5 --loop', 'Send five rows a second'],
      ['samsa import rides rides.csv --timestamp-field at --speed 60', 'Replay an hour per minute'],
    ],
    run: async (call) => (await import('./import-file.js')).importFile(call),
  },
]
