// The options that the commands for records share.

import type { CommandContext } from '../../context/command.ts'
import type { OptionSyntax, Options } from '../../parsing/parser.ts'

/** Options that select records. */
export const recordOptions = {
  partition: { value: 'N', help: 'Read only this partition' },
  from: { value: 'OFFSET', help: 'Start at this offset' },
  num: { value: 'N', help: 'Show at most N records (default: unlimited)' },
  uncommitted: { help: 'Include records of open and aborted transactions' },
} satisfies Options

export const recordQuery = (call: CommandContext<typeof recordOptions>) => ({
  partition: call.integer('partition'),
  from: call.integer('from'),
  isolation: call.has('uncommitted') ? 'read_uncommitted' : undefined,
})

export const protoPathOption = {
  value: 'DIR',
  help: 'Search this directory for Protobuf imports',
  multiple: true,
} satisfies OptionSyntax

export const registryOption = {
  value: 'URL',
  help: 'Use this schema registry (default: that of --command-config, or else the _schemas topic)',
} satisfies OptionSyntax
