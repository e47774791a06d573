import { type CommandForm, withOptions } from '../../context/command.ts'
import { cloneOptions } from './options.ts'

export const cloneCommand: CommandForm = withOptions({
  words: 'clone',
  args: ['DIRECTORY'],
  help: 'Copy records at their original offsets, with committed offsets and schemas, to a new directory. Load it with samsa start --seed DIRECTORY. The cluster is only read.',
  options: cloneOptions,
  hints: { '-t, --topic': 'use --topics', '-g, --group': 'use --groups' },
  examples: [
    [
      "samsa clone incident -b staging --topics 'shop.*' --groups billing",
      'Copy the records that a group has not processed',
    ],
    ["samsa clone today -b staging --topics orders --from '1h ago'", 'Copy the last hour'],
  ],
  run: async (call) => (await import('./clone.ts')).clone(call),
})
