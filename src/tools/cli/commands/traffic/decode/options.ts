import type { CommandContext } from '../../../context/command.ts'
import type { Options } from '../../../parsing/options.ts'

export const decodeOptions = {
  'response-to': {
    value: 'API:VERSION',
    help: 'Decode as the response to this request, such as Fetch:17 (default: guessed)',
  },
  as: {
    value: 'STRUCTURE',
    help: 'Decode as a request, subscription or assignment (default: detect)',
  },
  filter: {
    value: 'TEXT',
    help: "Show only matching exchanges of a capture, for example 'api:Fetch client:billing error:* -topic:orders slower:100'",
  },
  export: {
    help: "Print the records of a partition's directory or a stray log, for samsa import",
  },
} satisfies Options

export type DecodeCall = CommandContext<typeof decodeOptions>
