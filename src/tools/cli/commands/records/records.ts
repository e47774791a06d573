import { type CommandForm, withOptions } from '../../context/command.ts'
import type { Spellings } from '../../parsing/options.ts'
import { TOPIC_ALIASES } from '../common/common-options.ts'
import { consumeOptions, produceOptions, recordsOptions, resendOptions } from './options.ts'

const READ_ALIASES: Spellings = {
  ...TOPIC_ALIASES,
  '--partitions': '--partition',
  '--offset': '--from',
  '--from-beginning': '--from=earliest',
  '--from-timestamp': '--from=@*',
  '--to-timestamp': '--until=@*',
  '-c, --count, --limit, --max, --max-messages': '--num',
  '--tail': '--last',
  '-f json, --format json, -o json': '--json',
  '-r': '--schema-registry',
  '--print-keys, --print-partitions, --print-timestamps': '',
  '--read-committed, --use-schema-registry, --use-schema-registry value': '',
}

const READ_HINTS: Spellings = {
  '-b': 'it is the broker address, and reading starts at the beginning by default',
  '-k': 'it selects records by key, and keys are always shown',
  '-K, -D, --separator': "use a format string, such as --format '%k:%s\\n'",
  '-s': 'records with a schema id are decoded by default; for others, use --value-schema FILE',
  '--proto-file, --value-proto-type': 'use --value-schema FILE and --value-message NAME',
}

const produce = {
  args: ['TOPIC', '[VALUE...]'],
  help: 'Produce one record per value, or per line of stdin',
  options: produceOptions,
  aliases: {
    ...TOPIC_ALIASES,
    '-v, --value': 'VALUE',
    '-l': '--file',
    '-S, --separator': '--key-separator',
    '-Z': '--null-marker=',
    '--null-value, --null': '--tombstone',
    '-P, --allow-auto-topic-creation, --acks -1, --acks all': '',
  },
  hints: {
    '--schema-id, --schema-key-id': 'use --value-subject SUBJECT or --key-subject SUBJECT',
    '--input-format': 'use samsa import TOPIC FILE',
    '-z, --compression': 'use samsa tool kafka-console-producer --compression-codec CODEC',
    '--acks, --required-acks': 'this command always uses acks=all',
  },
  examples: [
    ['samsa produce orders paid -k a -H source=shop', 'Produce one record'],
    ['samsa produce orders a:paid b: -K : --tombstone', 'Set key a, and delete key b'],
  ],
} as const

export const recordCommands: readonly CommandForm[] = [
  withOptions({
    words: 'records',
    args: ['TOPIC...'],
    help: "Show the records of a topic. Several topics, or a pattern such as 'orders*', are merged by time.",
    options: recordsOptions,
    aliases: { ...READ_ALIASES, '-e, --exit': '--until=latest' },
    hints: {
      ...READ_HINTS,
      '-f': 'it is the format, and --follow waits for new records',
      '-g, -G, --group': 'use samsa consume TOPIC --group GROUP',
      '--print-headers': 'use samsa consume TOPIC --exit',
    },
    examples: [
      ["samsa records orders --last 10 --filter 'total>100'", 'Show the ten newest large orders'],
      ["samsa records '*' --key 42", 'Follow one key through all topics'],
      [
        "samsa records orders --from '1h ago' -f '%k\\t%s\\n'",
        'Print the keys and values of the last hour',
      ],
    ],
    run: async (call) => (await import('./record-reader.ts')).showRecords(call),
  }),
  withOptions({
    ...produce,
    words: 'produce',
    run: async (call) => (await import('./record-producer.ts')).produceInput(call),
  }),
  withOptions({
    words: 'consume',
    args: ['TOPIC...'],
    help: 'Print the records of topics or patterns, and wait for new ones until Ctrl-C. A pipe gets only the values, after their topics if there are several. --json prints one record per line.',
    options: consumeOptions,
    aliases: {
      ...READ_ALIASES,
      '-G': '--group',
      '-C, -q, -u, --print-headers': '',
    },
    hints: {
      ...READ_HINTS,
      '-f': 'it is the format, and this command follows the topic by default',
    },
    examples: [
      ['samsa consume orders -o latest', 'Print only new records'],
      ['samsa consume orders -g billing -n 10', 'Consume and commit ten records'],
    ],
    run: async (call) => (await import('./record-reader.ts')).consumeRecords(call),
  }),
  withOptions({
    words: 'resend',
    args: ['TOPIC'],
    help: 'Produce records again with unchanged bytes and headers, to their original partitions or else by key',
    options: resendOptions,
    aliases: { '--max': '--num' },
    run: async (call) => (await import('./resend-records.ts')).resendRecords(call),
  }),
]
