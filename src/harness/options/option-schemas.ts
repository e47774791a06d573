// The valid values of the start options, for flags, project files and the Node API.

import { MAX_PORT } from '../../env/net/address-text.js'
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
} from '../../http/schema.js'
import { type AclBinding, type AclRule, OPERATION_SPELLINGS, OPERATIONS } from './acl-rule.js'
import { PROFILE_NAMES } from './profiles.js'
import { CLIENT_CERTIFICATES } from './security-options.js'
import type { StartOptions } from './start-options.js'

/** A larger cluster would be too slow in one process. */
export const MAX_NODES = 100
export const CLOCKS = ['system', 'virtual'] as const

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

/** The type makes a new start option a compile error until it is listed here. */
export const OPTION_SCHEMAS: Record<keyof StartOptions, JsonSchema> = {
  profile: oneOf(PROFILE_NAMES, 'The default settings (default: kafka, or test in tests).'),
  port: port('The port for clients (default: 9092). Tests use a free port.'),
  directory: text('The data directory, relative to this file. Tests store data in memory.'),
  config: mapOf(either(text(), either(number(), flag())), 'Kafka broker settings.'),
  schemaRegistry: either(
    flag(),
    object({}, { port: port('Default: 8081. Tests use a free port.') }),
    'Enables the schema registry.',
  ),
  asVersion: either(text(), number(), 'The Apache Kafka release to act as, such as 3.7.'),
  brokers: integer('Runs a cluster with this number of brokers.', 1, MAX_NODES),
  controllers: integer("The number of a cluster's controllers (default: 1).", 1, MAX_NODES),
  racks: list(text(), "The rack of each of a cluster's brokers."),
  tls: either(
    flag(),
    object({}, { hosts: list(text()), clientCertificates: oneOf(CLIENT_CERTIFICATES) }),
    'Enables TLS with a generated certificate.',
  ),
  users: mapOf(text(), 'Requires SASL authentication. Passwords by user name.'),
  iamUsers: mapOf(text(), 'Accepts Amazon MSK IAM logins. Made-up secrets by access key ID.'),
  acls: list(object({}, ACL_FIELDS), 'Enables authorization, and replaces all ACLs at startup.'),
  consolePort: either(
    port('Default: a free port.'),
    { type: 'boolean', enum: [false] },
    'The port of the web console; false disables it.',
  ),
  controlPort: port('Enables the HTTP control API on this port.'),
  controlToken: text('The token that the control API requires.'),
  clock: oneOf(CLOCKS, 'A virtual clock moves only when it is advanced.'),
  failOnWarnings: flag('Fails tests that leave records skipped, unread or still being processed.'),
  journal: object(
    {},
    {
      maxEntries: integer('The maximum number of requests in the journal.', 0),
      maxBytes: integer('Their maximum total size.', 0),
    },
  ),
  memoryBytes: integer('The size limit of an in-memory broker (default: 1 GiB).', 1),
}
