import type { OptionSyntax, Options } from '../parser.js'
import type { CommandContext, CommandForm } from './command.js'

/** Options that select records. */
export const recordOptions: Options = {
  partition: { value: 'N', help: 'Read only this partition' },
  from: { value: 'OFFSET', help: 'Start at this offset' },
  max: { value: 'N', help: 'Maximum records per partition (default: 1000)' },
  uncommitted: { help: 'Include records of open and aborted transactions' },
}

export const recordQuery = (call: CommandContext) => ({
  partition: call.integer('partition'),
  from: call.integer('from'),
  max: call.integer('max'),
  isolation: call.has('uncommitted') ? 'read_uncommitted' : undefined,
})

export const registryOption: OptionSyntax = {
  value: 'URL',
  help: 'Use this schema registry (default: the _schemas topic)',
}

const schemaFileOptions = (part: string): Options => ({
  [`${part}-schema`]: { value: 'FILE', help: `Decode ${part}s with this .avsc or .proto file` },
  [`${part}-message`]: {
    value: 'NAME',
    help: `Protobuf message of the ${part}s (default: the first)`,
  },
})

export const localSchemaOptions: Options = {
  ...schemaFileOptions('value'),
  ...schemaFileOptions('key'),
  'proto-path': {
    value: 'DIR',
    help: 'Search this directory for Protobuf imports',
    multiple: true,
  },
}

export const fromOption: OptionSyntax = {
  value: 'PLACE',
  help: "Start at earliest, latest, an offset, a date, or a relative time such as '1h ago'",
}

export const filterOptions: Options = {
  key: { value: 'TEXT', help: 'Select only records with this key' },
  search: {
    value: 'TEXT',
    help: 'Select only records with this text in the key, the value or a header',
    multiple: true,
  },
  filter: {
    value: 'CONDITION',
    help: 'Test a field of the value with = != < <= > >= or ~ (regular expression), as in total>100',
    multiple: true,
  },
  'key-filter': { value: 'CONDITION', help: 'Test a field of the key', multiple: true },
}

export const subjectOptions = (part: string): Options => ({
  [`${part}-subject`]: {
    value: 'SUBJECT',
    help: `Serialize the ${part} from JSON with this subject's schema`,
  },
  [`${part}-version`]: { value: 'N', help: `Version of the ${part}'s schema (default: latest)` },
  [`${part}-message`]: {
    value: 'NAME',
    help: `Protobuf message of the ${part} (default: the first)`,
  },
})

export const recordCommands: readonly CommandForm[] = [
  {
    words: 'records',
    args: ['TOPIC'],
    help: 'Show the records of a topic',
    options: {
      ...recordOptions,
      from: fromOption,
      max: {
        value: 'N',
        help: 'Maximum records per partition, or in total when filtering, following, formatting or starting at a time (default: 1000; unlimited with --follow or --format)',
      },
      all: { help: 'Show all records, without a limit' },
      last: { value: 'N', help: 'Show only the newest N matching records' },
      follow: { help: 'Print new records until Ctrl-C, or until --max in total' },
      ...filterOptions,
      format: {
        value: 'FORMAT',
        short: 'f',
        help: 'Print as kcat -f does: %s value, %k key, %h headers, %t topic, %p partition, %o offset, %T timestamp, %S %K %R lengths',
      },
      raw: { help: 'Do not decode keys and values with schemas' },
      'schema-registry': registryOption,
      ...localSchemaOptions,
    },
    examples: [
      ["samsa records orders --last 10 --filter 'total>100'", 'Show the ten newest large orders'],
      [
        "samsa records orders --from '1h ago' -f '%k\\t%s\\n'",
        'Print the keys and values of the last hour',
      ],
    ],
    run: async (call) => (await import('./record-reader.js')).showRecords(call),
  },
  {
    words: 'records produce',
    args: ['TOPIC', '[VALUE...]'],
    help: 'Produce one record per value, or per line of stdin',
    options: {
      key: { value: 'TEXT', help: 'Set the key' },
      header: { value: 'NAME=TEXT', help: 'Add a header', multiple: true },
      partition: { value: 'N', help: 'Produce to this partition' },
      ...subjectOptions('value'),
      ...subjectOptions('key'),
      'schema-registry': registryOption,
    },
    run: async (call) => (await import('./record-producer.js')).produceInput(call),
  },
  {
    words: 'resend',
    args: ['TOPIC'],
    help: 'Produce records again with unchanged bytes and headers, partitioned by key',
    options: {
      to: {
        value: 'TOPIC',
        help: "Produce to this topic (default: the original topic in each record's headers)",
      },
      'dry-run': { help: 'Check and count the records, without writing' },
      partition: recordOptions.partition!,
      from: fromOption,
      max: { value: 'N', help: 'Maximum records in total (default: all)' },
      last: { value: 'N', help: 'Resend only the newest N matching records' },
      ...filterOptions,
      'schema-registry': registryOption,
      ...localSchemaOptions,
    },
    run: async (call) => (await import('./resend-records.js')).resendRecords(call),
  },
]
