// Declares the start options, for flags, project files and the Node API.

import { MAX_PORT } from '../../../env/net/address-text.ts'
import {
  either,
  flag,
  integer,
  type JsonSchema,
  list,
  mapOf,
  number,
  object,
  oneOf,
  text,
} from '../../http/schema.ts'
import { type AclBinding, type AclRule, OPERATION_SPELLINGS, OPERATIONS } from './acl-rule.ts'
import { PROFILE_NAMES } from './profiles.ts'
import { CLIENT_CERTIFICATES } from './security-options.ts'
import type { StartOptions } from './start-options.ts'

/** A larger cluster would be too slow in one process. */
export const MAX_NODES = 100
const CLOCKS = ['system', 'virtual'] as const

const port = (description: string): JsonSchema => integer(description, 0, MAX_PORT)

const Operation = oneOf([...OPERATION_SPELLINGS.keys()])
const Pattern = either(text('A name, or * for all.'), object({ prefix: text() }))
const ACL_FIELDS: Record<keyof AclRule | keyof AclBinding, JsonSchema> = {
  user: text('A user name, or * for all users.'),
  allow: either(Operation, list(Operation)),
  deny: either(Operation, list(Operation)),
  topic: Pattern,
  group: Pattern,
  transactionalId: Pattern,
  cluster: { type: 'boolean', enum: [true] },
  host: text("The client's IP address."),
  principal: text("Kafka's form of a user, such as User:alice."),
  operation: oneOf(Object.values(OPERATIONS)),
  permissionType: oneOf(['ALLOW', 'DENY']),
  resourceType: oneOf([
    'TOPIC',
    'GROUP',
    'TRANSACTIONAL_ID',
    'CLUSTER',
    'DELEGATION_TOKEN',
    'USER',
  ]),
  resourceName: text(),
  patternType: oneOf(['LITERAL', 'PREFIXED']),
}

export type OptionName = keyof StartOptions

export interface StartOption {
  readonly schema: JsonSchema
  /**
   * How `samsa start` applies the option:
   * - `any`: it passes the value on.
   * - `command`: it has code of its own for the option.
   */
  readonly use: 'any' | 'command'
  /** Whether it works with `--processes`, where the brokers share no state. */
  readonly worksAcrossProcesses: boolean
  /**
   * The flag, which is the name in kebab case, and is parsed by the schema. With `custom`, `parseFlags` must return
   * the option.
   */
  readonly flag: { readonly help: string; readonly value?: string } | 'custom' | 'none'
}

/** The type makes a new start option a compile error until it is declared here. */
export const START_OPTIONS = {
  profile: {
    schema: oneOf(PROFILE_NAMES, 'The default settings (default: fast).'),
    use: 'any',
    worksAcrossProcesses: true,
    flag: {
      value: 'NAME',
      help: "Select a settings profile: fast shortens consumers' waits, ci is fast with Kafka's transient errors, and kafka uses Kafka's defaults, including its retention. test and strict are fast and ci with full long polls and sessions (default: SAMSA_PROFILE or fast; kafka with a properties file or --container)",
    },
  },
  port: {
    schema: port(
      'The port for clients (default: 9092). With 0, each checkout gets its own ports, and keeps them. Tests use a free port.',
    ),
    use: 'command',
    worksAcrossProcesses: true,
    flag: 'custom',
  },
  directory: {
    schema: text('The data directory, relative to this file. Tests store data in memory.'),
    use: 'command',
    worksAcrossProcesses: true,
    flag: 'custom',
  },
  config: {
    schema: mapOf(either(text(), either(number(), flag())), 'Kafka broker settings.'),
    use: 'command',
    worksAcrossProcesses: true,
    flag: 'none',
  },
  schemaRegistry: {
    schema: either(
      flag(),
      object(
        {},
        { port: port('Default: 8081, or a free port with "port: 0". Tests use a free port.') },
      ),
      'Enables the schema registry.',
    ),
    use: 'command',
    worksAcrossProcesses: false,
    flag: 'custom',
  },
  asVersion: {
    schema: either(text(), number(), 'The Apache Kafka release to act as, such as 3.7.'),
    use: 'any',
    worksAcrossProcesses: true,
    flag: {
      value: 'VERSION',
      help: 'Act as this Kafka release, such as 3.7: its API versions and, before 4.0, its config defaults and feature levels',
    },
  },
  brokers: {
    schema: integer('Runs a cluster with this number of brokers.', 1, MAX_NODES),
    use: 'command',
    worksAcrossProcesses: true,
    flag: 'custom',
  },
  controllers: {
    schema: integer("The number of a cluster's controllers (default: 1).", 1, MAX_NODES),
    use: 'command',
    worksAcrossProcesses: false,
    flag: 'none',
  },
  racks: {
    schema: list(text(), "The rack of each of a cluster's brokers."),
    use: 'command',
    worksAcrossProcesses: false,
    flag: 'none',
  },
  tls: {
    schema: either(
      flag(),
      object({}, { hosts: list(text()), clientCertificates: oneOf(CLIENT_CERTIFICATES) }),
      'Enables TLS with a generated certificate.',
    ),
    use: 'command',
    worksAcrossProcesses: false,
    flag: 'custom',
  },
  users: {
    schema: mapOf(text(), 'Requires SASL authentication. Passwords by user name.'),
    use: 'command',
    worksAcrossProcesses: false,
    flag: 'custom',
  },
  iamUsers: {
    schema: mapOf(text(), 'Accepts Amazon MSK IAM logins. Made-up secrets by access key ID.'),
    use: 'command',
    worksAcrossProcesses: false,
    flag: 'custom',
  },
  acls: {
    schema: list(
      object({}, ACL_FIELDS),
      'Enables authorization, and replaces all ACLs at startup.',
    ),
    use: 'any',
    worksAcrossProcesses: false,
    flag: 'none',
  },
  consolePort: {
    schema: either(
      port('Default: a free port.'),
      { type: 'boolean', enum: [false] },
      'The port of the web console and the control API; false disables the console.',
    ),
    use: 'any',
    worksAcrossProcesses: false,
    flag: 'custom',
  },
  controlPort: {
    schema: port('The port of the control API and the web console (default: a free port).'),
    use: 'any',
    worksAcrossProcesses: false,
    flag: {
      value: 'N',
      help: 'Serve the control API and the console on this port of localhost; 0 picks a free one. With --memory, start a test broker, which records requests from its start',
    },
  },
  controlToken: {
    schema: text('The token that the control API requires.'),
    use: 'command',
    worksAcrossProcesses: false,
    flag: {
      value: 'TOKEN',
      help: 'Require this token for the control API (default: SAMSA_CONTROL_TOKEN, or a random one on a secured broker)',
    },
  },
  clock: {
    schema: oneOf(CLOCKS, 'A virtual clock moves only when it is advanced.'),
    use: 'any',
    worksAcrossProcesses: false,
    flag: {
      value: 'TYPE',
      help: 'With virtual, freeze time for sessions, transactions and retention until samsa clock advance (default: system)',
    },
  },
  failOnWarnings: {
    schema: flag(
      'Fails tests that cause a warning, as by leaving records unread or still being processed.',
    ),
    use: 'any',
    worksAcrossProcesses: false,
    flag: {
      help: 'Fail tests that cause a warning, as by leaving records unread or still being processed',
    },
  },
  journal: {
    schema: object(
      {},
      {
        maxEntries: integer('The maximum number of requests in the journal.', 0),
        maxBytes: integer('Their maximum total size.', 0),
      },
    ),
    use: 'any',
    worksAcrossProcesses: false,
    flag: 'none',
  },
  memoryBytes: {
    schema: integer('The size limit of an in-memory broker (default: 1 GiB).', 1),
    use: 'any',
    worksAcrossProcesses: false,
    flag: 'none',
  },
} as const satisfies Record<OptionName, StartOption>

export const OPTION_NAMES = Object.keys(START_OPTIONS) as readonly OptionName[]
