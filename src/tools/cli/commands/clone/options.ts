import type { CommandContext } from '../../context/command.ts'
import type { Options } from '../../parsing/options.ts'
import { registryOption } from '../common/record-options.ts'

export const cloneOptions = {
  topics: {
    value: 'PATTERN,...',
    help: 'Copy these topics; * matches any text, and ? one character (default: those with offsets of --groups)',
    multiple: true,
  },
  groups: {
    value: 'GROUP,...',
    help: 'Copy the committed offsets of these groups',
    multiple: true,
  },
  from: {
    value: 'PLACE',
    help: "Start at earliest, an offset, a date, @UNIX_MS, or a relative time such as '1h ago' (default: the offsets of --groups; earliest without one, and for a topic that may be compacted)",
  },
  until: { value: 'PLACE', help: 'Stop before this offset or time (default: latest)' },
  num: { value: 'N', help: 'Copy at most the first N offsets of each partition' },
  last: { value: 'N', help: 'Copy only the last N offsets of each partition' },
  'schema-registry': registryOption,
  'max-size': { value: 'SIZE', help: 'Refuse to copy more than this size (default: 1GB)' },
  'max-rate': {
    value: 'SIZE',
    help: 'Fetch at most this size per second, such as 5MB (default: unlimited)',
  },
} satisfies Options

export type CloneCall = CommandContext<typeof cloneOptions>
