import type { CommandForm } from '../../context/command.js'
import type { OptionSyntax } from '../../parsing/parser.js'
import { TOPIC_ALIASES } from '../common/common-options.js'
import {
  byPositionOption,
  corruptOption,
  filterOptions,
  fromOption,
  localSchemaOptions,
  recordOptions,
  registryOption,
  subjectOptions,
  untilOption,
} from '../common/record-options.js'

const renumberOption = (part: string): OptionSyntax => ({
  value: 'MODE',
  help: `Select the ${part}s in which to update a changed schema id: none, decodable or all (default: detect, and stop if ambiguous)`,
})

const timestampUnitOption: OptionSyntax = {
  value: 'UNIT',
  help: 'Unit of numeric timestamps: s, ms, us, ns, or date for 20260115',
}

const keySubjectOptions = {
  ...subjectOptions('key'),
  'key-subject': { value: 'SUBJECT', help: "Serialize the key with this subject's schema" },
}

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
      'by-position': byPositionOption,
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
      'timestamp-unit': timestampUnitOption,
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
      ...keySubjectOptions,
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
  {
    words: 'generate',
    args: ['TOPIC'],
    help: 'Produce random records from a schema or a JSON template (default: from the subject TOPIC-value)',
    options: {
      num: { value: 'N', help: 'Number of records (default: 10, or unlimited with --rate)' },
      rate: rateOption,
      template: {
        value: 'FILE',
        help: 'Use this JSON template, with placeholders such as {{person.fullName}}; it can also be inline JSON, or - for stdin',
      },
      schema: {
        value: 'FILE',
        help: 'Register this .avsc, .proto or .json schema under the subject, and use it',
      },
      ...subjectOptions('value'),
      'value-subject': { value: 'SUBJECT', help: 'Use this subject (default: TOPIC-value)' },
      'schema-registry': registryOption,
      'skip-schemas': {
        help: "Use no registry: write a template's JSON, or the encoding of --schema without a schema id",
      },
      'key-field': { value: 'FIELD', help: 'Take the key from this field or JSON path' },
      ...keySubjectOptions,
      keys: { value: 'N', help: 'Limit the key field to this number of distinct values' },
      'timestamp-field': { value: 'FIELD', help: 'Take the timestamp from this field or path' },
      'timestamp-unit': timestampUnitOption,
      'random-seed': {
        value: 'N',
        help: 'Generate the same records in every run (default: random)',
      },
      'dry-run': { help: 'Check and show the first records, without writing' },
    },
    aliases: {
      ...TOPIC_ALIASES,
      '--count, --max-messages, --iterations': '--num',
      '--seed': '--random-seed',
      '--value-schema': '--schema',
    },
    excessHint: 'specify a file with --template FILE or --schema FILE',
    hints: { '--loop': 'with --rate and without --num, this command runs until Ctrl-C' },
    examples: [
      ['samsa generate orders --rate 10', 'Use the subject orders-value, until Ctrl-C'],
      ['samsa generate clicks --template click.json -n 1000', 'Use a template'],
    ],
    run: async (call) => (await import('./generate-records.js')).generateRecords(call),
  },
]
