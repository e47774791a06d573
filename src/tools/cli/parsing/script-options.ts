// Advice for command lines in the style of Apache Kafka's scripts.
import { type Spellings, spellingEntries } from './options.ts'
import { UsageError } from './usage.ts'

interface Script {
  readonly name: string
  /** The script's options that samsa's command lacks, with the command that has their effect. */
  readonly equivalents: Spellings
}

const SCRIPTS: Readonly<Record<string, Script>> = {
  topics: {
    name: 'kafka-topics',
    equivalents: {
      '--create': 'topics create TOPIC',
      '--describe': 'topics describe TOPIC',
      '--alter': 'topics alter TOPIC --partitions N',
      '--delete': 'topics delete TOPIC',
    },
  },
  groups: {
    name: 'kafka-consumer-groups',
    equivalents: {
      '--describe': 'groups describe GROUP --lag',
      '--reset-offsets': 'groups reset GROUP --to PLACE [--dry-run]',
      '--delete, --delete-offsets': 'groups delete GROUP for a whole group',
    },
  },
  configs: {
    name: 'kafka-configs',
    equivalents: {
      '--delete-config': 'configs unset KIND NAME KEY',
      '--alter, --add-config': 'configs set KIND NAME KEY=VALUE',
      '--describe, --entity-type, --entity-name': 'configs KIND NAME',
    },
  },
  acls: {
    name: 'kafka-acls',
    equivalents: {
      '--list': 'acls',
      '--add': 'acls create',
      '--remove': 'acls delete --pattern literal',
    },
  },
  produce: {
    name: 'kafka-console-producer',
    equivalents: {
      '--property, --reader-property': 'produce TOPIC --key-separator TEXT for keys',
      '--producer-property, --command-property':
        'produce TOPIC --command-config FILE for TLS and SASL',
    },
  },
  consume: {
    name: 'kafka-console-consumer',
    equivalents: {
      '--property, --formatter-property, --formatter': "consume TOPIC --format '%k\\t%s\\n'",
      '--consumer-property, --command-property':
        'consume TOPIC --command-config FILE for TLS and SASL',
      '--timeout-ms': 'consume TOPIC --exit',
      '--isolation-level': 'consume TOPIC [--uncommitted]',
    },
  },
}

/** Returns the error for an invalid command line, if it has an option of the corresponding script. */
export function scriptOptionError(
  command: string,
  args: readonly string[],
): UsageError | undefined {
  const script = SCRIPTS[command]
  const flags = args.map((arg) => arg.split('=')[0])
  const found = spellingEntries(script?.equivalents).find(([flag]) => flags.includes(flag))
  if (script === undefined || found === undefined) return undefined
  const [flag, equivalent] = found
  return new UsageError(
    `unknown option '${flag}'; use samsa ${equivalent}, or pass these options to samsa tool ${script.name} --bootstrap-server HOST:PORT`,
    command,
  )
}
