import type { CommandForm } from '../../context/command.js'

export const initCommand: CommandForm = {
  words: 'init',
  help: 'Write a samsa.config.yaml to the current directory. Existing files are never overwritten.',
  options: {
    from: {
      value: 'HOST:PORT',
      help: 'Copy the topics of this Kafka cluster, with their partition counts and configs but without records',
    },
    'schema-registry': {
      value: 'URL',
      help: 'With --from, also copy the latest schemas of this registry',
    },
    topics: {
      value: 'REGEX',
      help: 'With --from, copy only the topics whose whole name matches, and their subjects',
    },
    'command-config': {
      value: 'FILE',
      help: 'Client properties file with TLS and SASL settings for --from',
    },
    'print-schema': { help: "Print the file's JSON Schema for editors, and write nothing" },
  },
  examples: [
    [
      "samsa init --from kafka:9092 --schema-registry http://registry:8081 --topics 'shop.*'",
      'Copy some topics and their schemas',
    ],
  ],
  run: async (call) => (await import('./init.js')).init(call),
}
