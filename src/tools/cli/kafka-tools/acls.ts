import type { RequestClient } from '../../../client/node-client.ts'
import { aclCode, aclName } from '../../../security/acl/acl-codes.ts'
import { CLUSTER_NAME } from '../../../security/authorizer.ts'
import {
  type AclFilter,
  type AclsOfResource,
  createAcls,
  deleteAcls,
  findAcls,
} from '../../admin/access.ts'
import { inputLines } from '../terminal/input-lines.ts'
import { javaMessage } from './java.ts'
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  flag,
  rejected,
  repeatable,
  single,
  ToolError,
  type ToolOptions,
} from './options.ts'
import { type Tool, type ToolCall, warnUnused } from './tool.ts'

type Resource = Omit<AclsOfResource, 'acls'>
type Entry = AclsOfResource['acls'][number]

const ANY = 1
const ANY_ENTRY = { principalFilter: null, hostFilter: null, operation: ANY, permissionType: ANY }
const CONFIGS = ['DESCRIBE_CONFIGS', 'ALTER_CONFIGS']

interface ResourceKind {
  readonly type: string
  /** The valid operations, besides ALL. */
  readonly operations: readonly string[]
  /** The operations that `--producer` grants. */
  readonly producer?: readonly string[]
  readonly consumer?: readonly string[]
}

/** The resource types by option. */
const RESOURCES: Readonly<Record<string, ResourceKind>> = {
  topic: {
    type: 'TOPIC',
    operations: ['READ', 'WRITE', 'CREATE', 'DESCRIBE', 'DELETE', 'ALTER', ...CONFIGS],
    producer: ['WRITE', 'DESCRIBE', 'CREATE'],
    consumer: ['READ', 'DESCRIBE'],
  },
  group: {
    type: 'GROUP',
    operations: ['READ', 'DESCRIBE', 'DELETE', ...CONFIGS],
    consumer: ['READ'],
  },
  'transactional-id': {
    type: 'TRANSACTIONAL_ID',
    operations: ['DESCRIBE', 'WRITE', 'TWO_PHASE_COMMIT'],
    producer: ['WRITE', 'DESCRIBE'],
  },
  cluster: {
    type: 'CLUSTER',
    operations: ['CREATE', 'CLUSTER_ACTION', 'IDEMPOTENT_WRITE', 'ALTER', 'DESCRIBE', ...CONFIGS],
  },
  'delegation-token': { type: 'DELEGATION_TOKEN', operations: ['DESCRIBE'] },
  'user-principal': { type: 'USER', operations: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'] },
}
const ROLES = ['producer', 'consumer'] as const
const DENY_OPTIONS = ['deny-principal', 'deny-host']

/** `kafka-acls.sh` */
export const aclsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    add: flag('Add ACLs'),
    remove: flag('Remove ACLs; without a principal, all ACLs of the resources'),
    list: flag('List ACLs'),
    force: flag('Remove without confirmation'),
    topic: repeatable('NAME', 'Select a topic'),
    group: repeatable('ID', 'Select a group'),
    'transactional-id': repeatable('ID', 'Select a transactional ID'),
    cluster: flag('Select the cluster'),
    'delegation-token': repeatable('ID', 'Select a delegation token'),
    'user-principal': repeatable('PRINCIPAL', 'Select a user as the owner of delegation tokens'),
    'resource-pattern-type': single('TYPE', 'literal, prefixed, match or any (default: literal)'),
    'allow-principal': repeatable('PRINCIPAL', 'Allow a principal, such as User:alice'),
    'deny-principal': repeatable('PRINCIPAL', 'Deny a principal'),
    'allow-host': repeatable('IP', 'Allow only from this address'),
    'deny-host': repeatable('IP', 'Deny only from this address'),
    operation: repeatable('NAME', 'Operation, such as Read; All by default'),
    producer: flag('Select the operations of a producer'),
    consumer: flag('Select the operations of a consumer'),
    idempotent: flag('With --producer, include IdempotentWrite on the cluster'),
    principal: repeatable('PRINCIPAL', 'List only the ACLs of this principal'),
    authorizer: rejected('use --bootstrap-server'),
    'authorizer-properties': rejected('use --bootstrap-server with the address of a broker'),
    'zk-tls-config-file': rejected('use --bootstrap-server and --command-config'),
  },
  async run(call) {
    const { options } = call
    const action = validate(options)
    const changes = action === 'list' ? [] : requestedAcls(call)
    if (action === 'add') requireAddable(changes)
    try {
      if (action === 'list') await list(call)
      else await (action === 'add' ? add : remove)(call, await call.client(), changes)
    } catch (error) {
      const message = javaMessage(error as Error)
      call.print(`Error while executing ACL command: ${message}`)
      throw new ToolError(message)
    }
  },
}

function validate(options: ToolOptions): 'list' | 'add' | 'remove' {
  if (options.has('bootstrap-server') === options.has('bootstrap-controller')) {
    throw new ToolError('One of --bootstrap-server or --bootstrap-controller must be specified')
  }
  const action = options.action(['list', 'add', 'remove'])
  options.requireWithout('list', [...ROLES, 'allow-principal', 'allow-host', ...DENY_OPTIONS])
  for (const role of ROLES) options.requireWithout(role, ['operation', ...DENY_OPTIONS])
  options.requireWithout('principal', ['add', 'remove'])
  if (options.has('idempotent') && !options.has('producer')) {
    throw new ToolError('The --idempotent option is only available if --producer is set')
  }
  if (ROLES.some((role) => options.has(role))) options.required('topic')
  if (options.has('consumer')) options.required('group')
  if (!options.has('producer')) options.requireWithout('consumer', ['cluster', 'transactional-id'])
  return action
}

function requireAddable(changes: readonly AclsOfResource[]): void {
  for (const { patternType, acls } of changes) {
    const pattern = aclName('patternType', patternType)
    if (pattern !== 'LITERAL' && pattern !== 'PREFIXED') {
      throw new ToolError(`--resource-pattern-type ${pattern} is not valid when adding ACLs`)
    }
    if (acls.length > 0) continue
    throw new ToolError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  }
}

async function add({ print }: ToolCall, client: RequestClient, changes: readonly AclsOfResource[]) {
  for (const { acls, ...resource } of changes) {
    const found = await findAcls(client, filterOf(resource))
    const existing = new Set(found.flatMap((each) => each.acls.map(entryText)))
    const added = acls.filter((acl) => !existing.has(entryText(acl)))
    for (const text of acls.map(entryText).filter((each) => existing.has(each))) {
      print(`Acl (pattern=${resourceText(resource)}, entry=${text}) already exists.`)
    }
    if (added.length === 0) continue
    print(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entryLines(added)}\n`)
    const { patternType: resourcePatternType, ...named } = resource
    await createAcls(
      client,
      added.map((acl) => ({ ...named, resourcePatternType, ...acl })),
    )
  }
}

async function remove(call: ToolCall, client: RequestClient, changes: readonly AclsOfResource[]) {
  const answers = call.options.has('force') ? undefined : eachLine(call.input())
  for (const { acls, ...resource } of changes) {
    if (answers !== undefined) {
      const subject = `resource filter \`${resourceText(resource)}\`? (y/n)`
      call.print(
        acls.length === 0
          ? `Are you sure you want to delete all ACLs for ${subject}`
          : `Are you sure you want to remove ACLs: \n ${entryLines(acls)}\n from ${subject}`,
      )
      const { done, value } = await answers.next()
      if (done) throw new ToolError('No confirmation on standard input: pass --force')
      if (value.toLowerCase() !== 'y') continue
    }
    const filters = acls.map(({ principal, host, ...rest }) => {
      return { ...filterOf(resource), principalFilter: principal, hostFilter: host, ...rest }
    })
    await deleteAcls(client, acls.length === 0 ? [filterOf(resource)] : filters)
  }
}

async function* eachLine(input: AsyncIterable<Buffer>): AsyncGenerator<string, void> {
  for await (const lines of inputLines(input)) yield* lines.map(String)
}

async function list(call: ToolCall): Promise<void> {
  const { options, print } = call
  warnUnused(call, ['operation'], 'with --list')
  const named = Object.keys(RESOURCES).flatMap((option) => resourcesOf(option, call))
  const everything = { resourceTypeFilter: ANY, resourceNameFilter: null, patternTypeFilter: ANY }
  const filters = named.length > 0 ? named.map(filterOf) : [{ ...everything, ...ANY_ENTRY }]
  const principals = principalsOf(options, 'principal')
  const client = await call.client()
  const found: AclsOfResource[] = []
  for (const filter of filters) found.push(...(await findAcls(client, filter)))
  for (const principal of principals.length > 0 ? principals : [undefined]) {
    if (principal !== undefined) print(`ACLs for principal \`${principal}\``)
    // Several filters may match the same resource, each with all of its entries.
    for (const [text, [resource]] of Map.groupBy(found, resourceText)) {
      const acls = resource!.acls.filter((acl) => acl.principal === (principal ?? acl.principal))
      if (acls.length > 0) print(`Current ACLs for resource \`${text}\`:\n${entryLines(acls)}\n`)
    }
  }
}

/** Returns the selected resources with the entries to add or remove. @throws ToolError */
function requestedAcls(call: ToolCall): readonly AclsOfResource[] {
  const { options } = call
  const roles = ROLES.filter((role) => options.has(role))
  for (const permission of ['allow', 'deny']) {
    if (options.has(`${permission}-principal`)) continue
    warnUnused(call, [`${permission}-host`], `without --${permission}-principal`)
  }
  if (!options.has('allow-principal') && !options.has('deny-principal')) {
    warnUnused(call, ['operation'], 'without a principal')
  }
  const changes = Object.entries(RESOURCES).flatMap(([option, kind]) => {
    const given = options.has('operation') ? options.values('operation') : ['ALL']
    const operations = roles.length === 0 ? [...given] : roles.flatMap((role) => kind[role] ?? [])
    if (option === 'cluster' && options.has('idempotent')) operations.push('IDEMPOTENT_WRITE')
    if (operations.length === 0) warnUnused(call, [option], `with --${roles[0]}`)
    const resources = operations.length === 0 ? [] : resourcesOf(option, call)
    const acls = resources.length === 0 ? [] : entriesOf(options, kind, operations)
    return resources.map((resource) => ({ ...resource, acls }))
  })
  if (changes.length > 0) return changes
  throw new ToolError('You must provide at least one resource: --topic, --cluster or --group')
}

function resourcesOf(option: string, call: ToolCall): readonly Resource[] {
  const { options } = call
  const resourceType = aclCode('resourceType', RESOURCES[option]!.type)
  const patternType = aclCode('patternType', options.value('resource-pattern-type') ?? 'LITERAL')
  if (option !== 'cluster') {
    const isTrimmed = option !== 'transactional-id'
    const names = new Set(options.values(option).map((name) => (isTrimmed ? name.trim() : name)))
    return [...names].map((resourceName) => ({ resourceType, resourceName, patternType }))
  }
  const literal = aclCode('patternType', 'LITERAL')
  if (options.has('idempotent') || (options.has(option) && patternType === literal)) {
    return [{ resourceType, resourceName: CLUSTER_NAME, patternType: literal }]
  }
  warnUnused(call, [option], 'unless the pattern type is literal')
  return []
}

function entriesOf(options: ToolOptions, kind: ResourceKind, names: readonly string[]): Entry[] {
  const operations = new Set(names.map((name) => aclCode('operation', name.trim())))
  const entries = ['allow', 'deny'].flatMap((permission) => {
    const given = options.values(`${permission}-host`).map((host) => host.trim())
    const hosts = given.length === 0 ? ['*'] : [...new Set(given)]
    const permissionType = aclCode('permissionType', permission)
    return principalsOf(options, `${permission}-principal`).flatMap((principal) =>
      hosts.flatMap((host) =>
        [...operations].map((operation) => ({ principal, host, operation, permissionType })),
      ),
    )
  })
  const valid = [...kind.operations, 'ALL']
  if (entries.every(({ operation }) => valid.includes(aclName('operation', operation)))) {
    return entries
  }
  throw new ToolError(`ResourceType ${kind.type} only supports operations [${valid.join(', ')}]`)
}

function principalsOf(options: ToolOptions, name: string): string[] {
  return [...new Set(options.values(name).map((text) => text.trim()))].map((principal) => {
    if (principal.includes(':')) return principal
    throw new ToolError(
      `expected a string in format principalType:principalName but got ${principal}`,
    )
  })
}

const filterOf = ({ resourceType, resourceName, patternType }: Resource): AclFilter => ({
  resourceTypeFilter: resourceType,
  resourceNameFilter: resourceName,
  patternTypeFilter: patternType,
  ...ANY_ENTRY,
})

const resourceText = ({ resourceType, resourceName, patternType }: Resource): string =>
  `ResourcePattern(resourceType=${aclName('resourceType', resourceType)}, name=${resourceName}, ` +
  `patternType=${aclName('patternType', patternType)})`

const entryText = ({ principal, host, operation, permissionType }: Entry): string =>
  `(principal=${principal}, host=${host}, operation=${aclName('operation', operation)}, ` +
  `permissionType=${aclName('permissionType', permissionType)})`

const entryLines = (entries: readonly Entry[]): string =>
  entries.map((entry) => `\t${entryText(entry)}`).join('\n')
