// Command names from rpk, kcat and kafkactl. Aliases of options are in each command's definition.
import { type Spellings, spellingEntries } from './options.ts'
import { UsageError } from './usage.ts'

const lookup = (table: Spellings): ReadonlyMap<string, string> => new Map(spellingEntries(table))

/** Verbs with the same meaning. A subcommand that is named by one accepts them all. */
const VERBS: readonly (readonly string[])[] = [
  ['list', 'ls'],
  ['describe', 'show', 'get', 'info'],
  ['create', 'add', 'register'],
  ['alter', 'update', 'edit'],
  ['delete', 'rm', 'remove'],
]

export const synonymsOf = (verb: string): readonly string[] =>
  VERBS.find((verbs) => verbs.includes(verb)) ?? []

const NOUNS = lookup({
  topic: 'topics',
  record: 'records',
  'schema, subject, subjects': 'schemas',
  'group, consumer-group, consumer-groups, cg': 'groups',
  config: 'configs',
  broker: 'brokers',
  'transaction, txn': 'transactions',
  user: 'users',
  'acl, access-control-list': 'acls',
  fault: 'faults',
  log: 'logs',
  metric: 'metrics',
  labs: 'lab',
})

/** Leading words, with each noun in the plural, and their replacements. */
export const PHRASES = lookup({
  'topics produce': 'produce',
  'topics consume': 'consume',
  'topics alter-config': 'topics alter',
  'topics trim-prefix, delete records': 'topics trim',
  'groups seek, groups reset-offsets': 'groups reset',
  'groups lag': 'groups offsets',
  'configs list, configs ls, configs get, configs describe, configs show': 'configs',
  'configs alter': 'configs set',
  'configs delete, configs rm': 'configs unset',
  'brokers describe': 'configs broker --all',
  'metadata, info, cluster metadata, cluster status, cluster health, describe cluster':
    'cluster info',
  'cluster brokers': 'brokers',
  'cluster transactions': 'transactions',
  'security users, acls users': 'users',
  'users update, users alter': 'users create',
  'security acls': 'acls',
  'registry schemas': 'schemas',
  'schemas check-compatibility': 'schemas check',
})

/** Commands of other tools that samsa does not accept, with their equivalents. */
const EQUIVALENTS = lookup({
  'cluster configs': 'samsa configs broker ID --all, or samsa configs set broker ID KEY=VALUE',
  'cluster quotas': 'samsa tool kafka-configs --entity-type clients',
  'cluster partitions, alter partition':
    'samsa topics describe TOPIC, or samsa tool kafka-reassign-partitions',
  'groups offset-delete, delete offset, delete consumer-group-offset':
    'samsa tool kafka-consumer-groups --bootstrap-server HOST:PORT --delete-offsets --group GROUP --topic TOPIC',
  'groups create': 'samsa groups reset GROUP --topic TOPIC --to earliest',
  'topics configs':
    'samsa topics describe TOPIC --all-configs, or samsa topics alter TOPIC --set KEY=VALUE',
  'clone topics': 'samsa export TOPIC FILE, and then samsa import COPY FILE',
  'registry compatibility-level': "the schema registry's /config endpoint",
  'console-producer': 'samsa produce TOPIC, or samsa tool kafka-console-producer',
  'console-consumer': 'samsa consume TOPIC, or samsa tool kafka-console-consumer',
  registry: 'samsa schemas',
  security: 'samsa users or samsa acls',
  'profile, context, configs use-context':
    '--bootstrap, with an address or an alias from ~/.config/samsa/brokers.properties',
  ps: 'samsa status',
  compose: 'samsa up, samsa status and samsa down',
  'container, redpanda': 'samsa start --background, samsa status and samsa stop',
})

/** Commands that can also follow their verb, as in kafkactl's `create topic`. */
const RESOURCES: ReadonlySet<string> = new Set([
  'topics',
  'schemas',
  'groups',
  'configs',
  'brokers',
  'transactions',
  'users',
  'acls',
])

const plural = (word: string): string => NOUNS.get(word) ?? word

/**
 * Translates the command words at the start of a command line to samsa's own.
 *
 * @throws UsageError for a known command of another tool that samsa does not accept
 */
export function resolveAliases(args: readonly string[]): readonly string[] {
  const [first, second = '', ...rest] = args
  if (first === undefined) return args
  if (first.startsWith('-')) return resolveKcatMode(args)
  for (const length of [2, 1]) {
    const given = args.slice(0, length)
    const phrase = given.map(plural).join(' ')
    const words = PHRASES.get(phrase)
    const remaining = phrase === 'groups seek' ? rest.map(markTimestamp) : args.slice(length)
    if (words !== undefined) return resolveAliases([...words.split(' '), ...remaining])
    const equivalent = EQUIVALENTS.get(phrase)
    if (equivalent === undefined) continue
    throw new UsageError(`unknown command '${given.join(' ')}'; use ${equivalent}`, '')
  }
  if (first === 'reset' && /^(offsets?|consumer-group-offset|cgo)$/.test(second)) {
    // kafkactl changes nothing without --execute.
    return ['groups', 'reset', ...(rest.includes('--execute') ? [] : ['--dry-run']), ...rest]
  }
  if (synonymsOf(first).length > 0 && RESOURCES.has(plural(second))) {
    const hasName = rest[0]?.startsWith('-') === false
    return resolveAliases([second, first === 'get' && !hasName ? 'list' : first, ...rest])
  }
  return [plural(first), ...args.slice(1)]
}

/** rpk's `group seek` reads a number of 10 or 13 digits as a time, where `groups reset` reads an offset. */
function markTimestamp(arg: string, index: number, args: readonly string[]): string {
  if (args[index - 1] !== '--to' && !arg.startsWith('--to=')) return arg
  return arg.replace(/^(--to=)?(\d{10}|\d{13})$/, '$1@$2')
}

/** kcat selects its command with an option. */
function resolveKcatMode(args: readonly string[]): readonly string[] {
  if (args.includes('-C') || args.includes('-G')) return ['consume', ...args]
  if (args.includes('-P')) return ['produce', ...args]
  if (args.includes('-Q')) {
    const equivalent = 'samsa topics describe TOPIC, or samsa records TOPIC --from @TIMESTAMP -n 1'
    throw new UsageError(`unknown option '-Q'; use ${equivalent}`, '')
  }
  if (!args.includes('-L')) return args
  const words = args.includes('-t') ? ['topics', 'describe'] : ['cluster', 'info']
  return [...words, ...args.filter((arg) => arg !== '-L')]
}

/** Returns advice for a verb without a noun, or `''`. */
export const nounAdvice = (word: string): string =>
  synonymsOf(word).length === 0 ? '' : `; name the resource too, as in samsa topics ${word}`
