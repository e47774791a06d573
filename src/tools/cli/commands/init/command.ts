import { type CommandForm, withOptions } from '../../context/command.ts'
import { initOptions } from './options.ts'

export const initCommand: CommandForm = withOptions({
  words: 'init',
  help: 'Write a samsa.config.yaml to the current directory. Existing files are never overwritten.',
  options: initOptions,
  examples: [
    [
      "samsa init --from kafka:9092 --schema-registry http://registry:8081 --topics 'shop.*'",
      'Copy some topics and their schemas',
    ],
  ],
  run: async (call) => (await import('./init.ts')).init(call),
})
