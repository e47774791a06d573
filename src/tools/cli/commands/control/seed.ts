import { type CommandForm, withOptions } from '../../context/command.ts'

export const seedCommand: CommandForm = withOptions({
  words: 'seed',
  args: ['FILE...'],
  help: 'Load seed files or data files, like samsa start --seed; - reads a JSON seed from stdin',
  options: {
    topic: {
      value: 'TOPIC',
      help: 'Topic for JSONL and CSV records without one (default: the file name)',
    },
  },
  run: async (call) => (await import('./send-seeds.ts')).sendSeeds(call),
})
