import type { CommandForm } from '../../context/command.js'
import type { Options, Spellings } from '../../parsing/options.js'
import { TOPIC_ALIASES } from '../common/common-options.js'
import {
  byPositionOption,
  corruptOption,
  filterOptions,
  fromOption,
  localSchemaOptions,
  recordOptions,
  registryOption,
  subjectOptions,
  untilOption,
} from '../common/record-options.js'

const rangeOptions: Options = {
  partition: recordOptions.partition!,
  from: {
    ...fromOption,
    help: `${fromOption.help}; -N starts N offsets before the end of each partition (default: earliest)`,
  },
  until: untilOption,
  'by-position': byPositionOption,
  num: { value: 'N', help: 'Stop after N records in total' },
  last: { value: 'N', help: 'Show only the newest N matching records' },
}

const contentOptions: Options = {
  uncommitted: recordOptions.uncommitted!,
  ...filterOptions,
  format: {
    value: 'FORMAT',
    short: 'f',
    help: 'Print json, or as kcat -f does: %s value, %k key, %h headers, %t topic, %p partition, %o offset, %T timestamp, %S %K %R lengths',
  },
  raw: { help: 'Do not decode keys and values with schemas' },
  'schema-registry': registryOption,
  ...localSchemaOptions,
}

const READ_ALIASES: Spellings = {
  ...TOPIC_ALIASES,
  '--partitions': '--partition',
  '--offset': '--from',
  '--from-beginning': '--from=earliest',
  '--from-timestamp': '--from=@*',
  '--to-timestamp': '--until=@*',
  '-c, --count, --limit, --max-messages': '--num',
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

const produce: Omit<CommandForm, 'words' | 'run'> = {
  args: ['TOPIC', '[VALUE...]'],
  help: 'Produce one record per value, or per line of stdin',
  options: {
    key: { value: 'TEXT', help: 'Set the key' },
    header: { value: 'NAME=TEXT', help: 'Add a header', multiple: true },
    partition: { value: 'N', help: 'Produce to this partition' },
    file: { value: 'FILE', help: 'Read the lines of this file instead of stdin' },
    'key-separator': { value: 'TEXT', help: 'Split each line into a key and a value' },
    format: {
      value: 'FORMAT',
      short: 'f',
      help: "Specify the key separator as rpk does, for example '%k:%v\\n'",
    },
    tombstone: { help: 'Produce one null value for --key, or else produce empty values as null' },
    'null-marker': { value: 'TEXT', help: 'Read this text as a null key or value' },
    resume: {
      value: 'TOKEN',
      help: 'Continue after a failed write, with the token from its error',
    },
    ...subjectOptions('value'),
    ...subjectOptions('key'),
    'schema-registry': registryOption,
  },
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
}

export const recordCommands: readonly CommandForm[] = [
  {
    words: 'records',
    args: ['TOPIC...'],
    help: "Show the records of a topic. Several topics, or a pattern such as 'orders*', are merged by time.",
    options: {
      ...rangeOptions,
      max: {
        value: 'N',
        help: 'Maximum records per partition, or in total when filtering, following, formatting, starting at a time or reading several topics (default: 1000; unlimited with --follow or --format)',
      },
      all: { help: 'Show all records, without a limit' },
      follow: { help: 'Print new records until Ctrl-C; with --json, one per line' },
      ...contentOptions,
      'on-corrupt': corruptOption('read'),
    },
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
    run: async (call) => (await import('./record-reader.js')).showRecords(call),
  },
  {
    ...produce,
    words: 'records produce',
    run: async (call) =>
      (await import('./record-producer.js')).produceInput(call, !call.isTerminal),
  },
  {
    ...produce,
    words: 'produce',
    run: async (call) => (await import('./record-producer.js')).produceInput(call, false),
  },
  {
    words: 'consume',
    args: ['TOPIC...'],
    help: 'Print the records of topics or patterns, and wait for new ones until Ctrl-C. A pipe gets only the values, after their topics if there are several. --json prints one record per line.',
    options: {
      ...rangeOptions,
      exit: { short: 'e', help: 'Exit at the end of the topic' },
      follow: { help: 'Wait for new records also after --last' },
      group: { value: 'GROUP', help: 'Join this consumer group, resume at its offsets and commit' },
      ...contentOptions,
      'on-corrupt': corruptOption('fail'),
    },
    aliases: {
      ...READ_ALIASES,
      '-G': '--group',
      '--max': '--num',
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
    run: async (call) => (await import('./record-reader.js')).consumeRecords(call),
  },
  {
    words: 'resend',
    args: ['TOPIC'],
    help: 'Produce records again with unchanged bytes and headers, partitioned by key',
    options: {
      to: {
        value: 'TOPIC',
        help: "Produce to this topic (default: the original topic in each record's headers)",
      },
      'dry-run': { help: 'Check and count the records, without writing' },
      resume: {
        value: 'TOKEN',
        help: 'Continue after a failed write, with the token from its error',
      },
      partition: recordOptions.partition!,
      from: fromOption,
      until: untilOption,
      'by-position': byPositionOption,
      max: { value: 'N', help: 'Maximum records in total (default: all)' },
      last: { value: 'N', help: 'Resend only the newest N matching records' },
      ...filterOptions,
      'schema-registry': registryOption,
      ...localSchemaOptions,
      'on-corrupt': corruptOption('fail'),
    },
    run: async (call) => (await import('./resend-records.js')).resendRecords(call),
  },
]
