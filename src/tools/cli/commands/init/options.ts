import type { CommandContext } from '../../context/command.ts'
import type { Options } from '../../parsing/options.ts'

export const initOptions = {
  from: {
    value: 'HOST:PORT',
    help: 'Copy the topics of this Kafka cluster, with their partition counts and configs but without records',
  },
  'schema-registry': {
    value: 'URL',
    help: 'With --from, also copy the schemas of this registry, with their ids and versions',
  },
  topics: {
    value: 'PATTERN,...',
    help: 'With --from, copy only these topics and their subjects; * matches any text, and ? one character',
  },
  'command-config': {
    value: 'FILE',
    help: 'Client properties file with TLS and SASL settings for --from',
  },
  'print-schema': { help: "Print the file's JSON Schema for editors, and write nothing" },
} satisfies Options

export type InitCall = CommandContext<typeof initOptions>
