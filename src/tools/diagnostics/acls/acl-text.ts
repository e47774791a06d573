// Formats ACLs for a project file and for `kafka-acls`.

import { isPrintable, shellOption } from '../../../util/shell-quote.ts'

/** The operations that a principal is allowed on one name or prefix, with the names of Kafka's enums. */
export interface AclGrant {
  /** For example, `User:alice`. */
  readonly principal: string
  readonly operations: readonly string[]
  readonly resourceType: string
  readonly resourceName: string
  readonly patternType: 'LITERAL' | 'PREFIXED'
}

const USER = 'User:'
/** The resource types that the short form of a rule can name. */
const RULE_TYPES: readonly string[] = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID', 'CLUSTER']
const PLAIN_SCALAR = /^(?!(true|false|null|yes|no|on|off|y|n)$)[a-z_][\w.-]*$/i

/** Converts `DESCRIBE_CONFIGS` to `describeConfigs`. */
const camelCase = (name: string): string =>
  name.toLowerCase().replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())

/** Returns the entries for the option `acls`. */
export function aclEntries(grant: AclGrant): readonly object[] {
  const { principal, operations, resourceType, resourceName, patternType } = grant
  if (!principal.startsWith(USER) || !RULE_TYPES.includes(resourceType)) {
    const resource = { resourceType, resourceName, patternType }
    return operations.map((operation) => {
      return { principal, host: '*', operation, permissionType: 'ALLOW', ...resource }
    })
  }
  const names = operations.map(camelCase)
  const pattern = patternType === 'PREFIXED' ? { prefix: resourceName } : resourceName
  return [
    {
      user: principal.slice(USER.length),
      allow: names.length === 1 ? names[0] : names,
      [camelCase(resourceType)]: resourceType === 'CLUSTER' || pattern,
    },
  ]
}

/** Formats a value as YAML on one line. The text contains no backtick or unprintable character. */
export function flowYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowYaml).join(', ')}]`
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([key, each]) => `${key}: ${flowYaml(each)}`)
    return `{ ${fields.join(', ')} }`
  }
  if (typeof value !== 'string' || PLAIN_SCALAR.test(value)) return String(value)
  return [...JSON.stringify(value)].map(escapeCharacter).join('')
}

const escapeCharacter = (character: string): string =>
  character !== '`' && isPrintable(character)
    ? character
    : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

const RESOURCE_OPTIONS: Readonly<Record<string, string>> = {
  TOPIC: '--topic',
  GROUP: '--group',
  TRANSACTIONAL_ID: '--transactional-id',
  DELEGATION_TOKEN: '--delegation-token',
  USER: '--user-principal',
}

/** Returns the options with which `kafka-acls` creates the ACLs, quoted for a shell. */
export function kafkaAclsOptions(grant: AclGrant): string {
  const { principal, operations, resourceType, resourceName, patternType } = grant
  const resourceOption = RESOURCE_OPTIONS[resourceType]
  return [
    '--add',
    shellOption('--allow-principal', principal),
    ...operations.map((each) => `--operation ${each[0]}${camelCase(each).slice(1)}`),
    resourceOption === undefined ? '--cluster' : shellOption(resourceOption, resourceName),
    ...(patternType === 'PREFIXED' ? ['--resource-pattern-type prefixed'] : []),
  ].join(' ')
}
