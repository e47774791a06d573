// The options that the commands for records share.

import type { CommandContext } from '../../context/command.js'
import type { OptionSyntax, Options } from '../../parsing/parser.js'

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
  short: 'o',
  help: "Start at earliest, latest, an offset, a date, @UNIX_MS, or a relative time such as '1h ago'",
}

export const untilOption: OptionSyntax = {
  value: 'PLACE',
  help: 'Stop before this offset, or select only the records before this date, @UNIX_MS or relative time',
}

export const byPositionOption: OptionSyntax = {
  help: 'Stop at the first record at or after the --until time, and include older records after the --from time',
}

export const corruptOption = (byDefault: string): OptionSyntax => ({
  value: 'ACTION',
  help: `Handle a batch that does not match its CRC: fail, skip or read (default: ${byDefault})`,
})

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
