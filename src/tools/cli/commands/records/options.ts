// The options of the commands that read and write records.

import type { CommandContext } from '../../context/command.ts'
import { type OptionName, type Options, optionNames } from '../../parsing/options.ts'
import { protoPathOption, recordOptions, registryOption } from '../common/record-options.ts'

const schemaFileOption = (part: string) => ({
  value: 'FILE',
  help: `Read ${part}s as a consumer with this .avsc, .proto or .json file does`,
})

const writerFileOption = (part: string) => ({
  value: 'FILE',
  help: `Serialize the ${part} with this .avsc, .proto or .json file, without a schema id`,
})

const messageOption = (part: string) => ({
  value: 'NAME',
  help: `Protobuf message of the ${part} (default: the topic's, or else the first)`,
})

export const localSchemaOptions = {
  'value-schema': schemaFileOption('value'),
  'value-message': messageOption('values'),
  'key-schema': schemaFileOption('key'),
  'key-message': messageOption('keys'),
  'proto-path': protoPathOption,
} satisfies Options

const fromOption = {
  value: 'PLACE',
  short: 'o',
  help: "Start at earliest, latest, an offset, a date, @UNIX_MS, or a relative time such as '1h ago'",
}

const untilOption = {
  value: 'PLACE',
  help: 'Stop before this offset, or select only the records before this date, @UNIX_MS or relative time',
}

const byPositionOption = {
  help: 'Stop at the first record at or after the --until time, and include older records after the --from time',
}

const corruptOption = (byDefault: string) => ({
  value: 'ACTION',
  help: `Handle a batch that does not match its CRC: fail, skip or read (default: ${byDefault})`,
})

const filterOptions = {
  key: { value: 'TEXT', help: 'Select only records with this key' },
  'key-form': {
    value: 'FORM',
    help: 'Match --key only as text, json, field, integer or uuid (default: all of them)',
  },
  header: {
    value: 'NAME[=TEXT]',
    help: 'Select only records with this header',
    multiple: true,
  },
  tombstones: { help: 'Select only records whose value is null' },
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
} satisfies Options

const latestOption = {
  help: 'Select only the latest value of each key, without deleted keys; filters apply afterwards',
}

const valueSubjectOptions = {
  'value-subject': {
    value: 'SUBJECT',
    help: "Serialize the value with this subject's schema (default: the topic's schema, if it has one)",
  },
  'value-schema': writerFileOption('value'),
  'value-version': { value: 'N', help: "Version of the value's schema (default: latest)" },
  'value-message': messageOption('value'),
} satisfies Options

const keySubjectOptions = {
  'key-subject': {
    value: 'SUBJECT',
    help: "Serialize the key with this subject's schema (default: the topic's key schema, if it has one)",
  },
  'key-schema': writerFileOption('key'),
  'key-version': { value: 'N', help: "Version of the key's schema (default: latest)" },
  'key-message': messageOption('key'),
  'proto-path': protoPathOption,
} satisfies Options

const resumeOption = {
  value: 'TOKEN',
  help: 'Continue after a failed write, with the token from its error',
}

const numOption = (byDefault: string) => ({
  value: 'N',
  help: `Stop after N records in total (default: ${byDefault})`,
})

const incompleteOption = {
  help: 'End before an open transaction, and omit records that are deleted or that a filter cannot decode',
}

const rangeOptions = {
  partition: recordOptions.partition,
  from: {
    ...fromOption,
    help: `${fromOption.help}; -N starts N offsets before the end of each partition (default: earliest)`,
  },
  until: untilOption,
  'by-position': byPositionOption,
  num: numOption('unlimited'),
  last: { value: 'N', help: 'Show only the newest N matching records' },
} satisfies Options

const contentOptions = {
  uncommitted: recordOptions.uncommitted,
  ...filterOptions,
  format: {
    value: 'FORMAT',
    short: 'f',
    help: 'Print json, or as kcat -f does: %s value, %k key, %h headers, %t topic, %p partition, %o offset, %T timestamp, %S %K %R lengths',
  },
  raw: { help: 'Do not decode keys and values with schemas' },
  'schema-registry': registryOption,
  ...localSchemaOptions,
} satisfies Options

export const recordsOptions = {
  ...rangeOptions,
  num: numOption('1000 for a table on a terminal, or else unlimited'),
  all: { help: 'Show all records, also on a terminal' },
  follow: { help: 'Print new records until Ctrl-C; with --json, one per line' },
  'latest-per-key': latestOption,
  ...contentOptions,
  'on-corrupt': corruptOption('read'),
} satisfies Options

export const consumeOptions = {
  ...rangeOptions,
  exit: { short: 'e', help: 'Exit at the end of the topic' },
  follow: { help: 'Wait for new records also after --last' },
  group: { value: 'GROUP', help: 'Join this consumer group, resume at its offsets and commit' },
  ...contentOptions,
  'on-corrupt': corruptOption('fail'),
} satisfies Options

export const resendOptions = {
  to: {
    value: 'TOPIC',
    help: "Produce to this topic (default: the original topic in each record's headers)",
  },
  'dry-run': { help: 'Check and count the records, without writing' },
  resume: resumeOption,
  partition: recordOptions.partition,
  from: fromOption,
  until: untilOption,
  'by-position': byPositionOption,
  num: numOption('unlimited'),
  'allow-incomplete': incompleteOption,
  last: { value: 'N', help: 'Resend only the newest N matching records' },
  'skip-schemas': { help: "Resend the records even if none fits the target topic's schema" },
  ...filterOptions,
  'schema-registry': registryOption,
  ...localSchemaOptions,
  'on-corrupt': corruptOption('fail'),
} satisfies Options

export const exportOptions = {
  partition: { value: 'N', help: 'Export only this partition' },
  from: fromOption,
  until: untilOption,
  'by-position': byPositionOption,
  num: numOption('unlimited'),
  'allow-incomplete': incompleteOption,
  last: { value: 'N', help: 'Export only the newest N matching records' },
  'latest-per-key': latestOption,
  uncommitted: recordOptions.uncommitted,
  ...filterOptions,
  ...localSchemaOptions,
  'schema-registry': {
    value: 'URL',
    help: 'Look up schemas in this registry (default: that of --command-config, or else the _schemas topic)',
  },
  'skip-schemas': { help: 'Do not include schemas' },
  'on-corrupt': corruptOption('fail'),
} satisfies Options

const encodingOption = {
  value: 'NAME',
  help: 'Decode text without a byte order mark, as in windows-1252 (default: UTF-8)',
}

export const produceOptions = {
  key: { value: 'TEXT', help: 'Set the key' },
  header: { value: 'NAME=TEXT', help: 'Add a header', multiple: true },
  partition: { value: 'N', help: 'Produce to this partition' },
  file: { value: 'FILE', help: 'Read the lines of this file instead of stdin' },
  encoding: encodingOption,
  raw: { help: 'Store the bytes of each line, without decoding or checking the input' },
  'key-separator': { value: 'TEXT', help: 'Split each line into a key and a value' },
  format: {
    value: 'FORMAT',
    short: 'f',
    help: "Specify the key separator as rpk does, for example '%k:%v\\n'",
  },
  tombstone: { help: 'Produce one null value for --key, or else produce empty values as null' },
  'null-marker': { value: 'TEXT', help: 'Read this text as a null key or value' },
  resume: resumeOption,
  ...valueSubjectOptions,
  ...keySubjectOptions,
  'skip-schemas': {
    help: "Write plain text instead of using the topic's schemas; a named schema still applies",
  },
  'schema-registry': registryOption,
} satisfies Options

const renumberOption = (part: string) => ({
  value: 'MODE',
  help: `Select the ${part}s in which to update a changed schema id: none, decodable or all (default: detect, and stop if ambiguous)`,
})

const timestampUnitOption = {
  value: 'UNIT',
  help: 'Unit of numeric timestamps: s, ms, us, ns, or date for 20260115',
}

const rateOption = {
  value: 'N',
  help: 'Records per second, such as 0.5 or 1000 (default: unlimited)',
}

const dataLossOption = {
  help: "Write records even if the topic's retention will delete them immediately",
}

export const templateOptions = {
  template: {
    value: 'FILE',
    help: 'Use this JSON template, with placeholders such as {{person.fullName}}; it can also be inline JSON, or - for stdin',
  },
  'record-template': {
    value: 'FILE',
    help: 'Like --template, for a whole record with key, value, headers, partition and timestamp',
  },
} satisfies Options

export const importOptions = {
  'dry-run': { help: 'Check the file and show its first records, without writing' },
  resume: resumeOption,
  'accept-data-loss': dataLossOption,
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
  nulls: { value: 'text', help: 'Store null, NULL and empty text in lines as text' },
  encoding: encodingOption,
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
    help: 'Read the first row as header, only-header or data (default: detect; data with --columns)',
  },
  columns: { value: 'NAMES', help: 'Name the columns, separated by commas' },
  rows: {
    value: 'KIND',
    help: 'Read rows as events (whole values) or records (key and value fields) (default: detect)',
  },
  'key-field': { value: 'FIELD', help: 'Take the key from this column or JSON path' },
  'timestamp-field': { value: 'FIELD', help: 'Take the timestamp from this column or path' },
  'timestamp-unit': timestampUnitOption,
  'date-order': {
    value: 'ORDER',
    help: 'Read timestamps such as 12/1/2010 as day-first or month-first',
  },
  ...templateOptions,
  template: {
    value: 'FILE',
    help: 'Build each value with this JSON template, with placeholders such as {{row.city}}; it can also be inline JSON, or - for stdin',
  },
  rate: rateOption,
  speed: {
    value: 'FACTOR',
    help: 'Replay from now, with the gaps between the timestamps divided by this factor',
  },
  'sort-by-time': { help: "Send the records in the order of their timestamps, not the file's" },
  'shift-field': {
    value: 'FIELD',
    help: 'Move the time in this field of the value to the time of the replay',
    multiple: true,
  },
  loop: { help: 'Repeat the file until Ctrl-C or --num' },
  num: numOption('unlimited'),
  ...valueSubjectOptions,
  ...keySubjectOptions,
  'skip-schemas': {
    help: "Use neither the topic's schemas nor those in the file, and keep all schema ids",
  },
  'schema-registry': {
    value: 'URL',
    help: 'Register schemas with this registry (default: that of --command-config, or else the _schemas topic)',
  },
  'renumber-keys': renumberOption('key'),
  'renumber-values': renumberOption('value'),
} satisfies Options

export const generateOptions = {
  num: { value: 'N', help: 'Number of records (default: 10, or unlimited with --rate)' },
  rate: rateOption,
  ...templateOptions,
  schema: {
    value: 'FILE',
    help: 'Register this .avsc, .proto or .json schema under the subject, and use it',
  },
  ...valueSubjectOptions,
  'value-subject': { value: 'SUBJECT', help: "Use this subject (default: the topic's schema)" },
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
  'accept-data-loss': dataLossOption,
  'dry-run': { help: 'Check and show the first records, without writing' },
} satisfies Options

export type FilterOption = keyof typeof filterOptions
export const FILTER_OPTIONS = optionNames(filterOptions)

/** The options of `records` and `consume`. `export` and `resend` share their reader, and declare only some. */
export type ReadOptions = Partial<typeof recordsOptions & typeof consumeOptions>
export type ReadOption = OptionName<ReadOptions> | 'json'
export type ReadCall = CommandContext<ReadOptions>
export type ProduceOption = keyof typeof produceOptions
export type ProduceCall = CommandContext<typeof produceOptions>
export type ImportCall = CommandContext<typeof importOptions>
export type GenerateCall = CommandContext<typeof generateOptions>
/** The call of any command that writes records. */
export type WriteCall = CommandContext<Partial<typeof importOptions>>
export type SubjectCall = CommandContext<
  typeof keySubjectOptions &
    typeof valueSubjectOptions &
    Pick<typeof importOptions, 'skip-schemas' | 'schema-registry'>
>
