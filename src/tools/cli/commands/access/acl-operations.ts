import type { RequestClient } from '../../../../client/node-client.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { type AclEnum, aclCode, aclName } from '../../../../security/acl/acl-codes.ts'
import { CLUSTER_NAME } from '../../../../security/authorizer.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { counted } from '../../../../util/format.ts'
import {
  type AclFilter,
  createAcls,
  deleteAcls,
  findAcls,
  type NewAcl,
} from '../../../admin/access.ts'
import type { CommandOutput } from '../../context/command.ts'
import type { OptionName, ValueName } from '../../parsing/options.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import { listOf } from '../../parsing/values.ts'
import { cell, table } from '../../terminal/table.ts'
import type { AclCall, AclOptions } from './acl-options.ts'

/** The code that matches everything, in each of Kafka's ACL enums. */
const ANY = 1
const NAMED_RESOURCES = ['topic', 'group', 'transactional-id'] as const
const RESOURCE_OPTIONS = [...NAMED_RESOURCES, 'cluster'] as const
const PRINCIPAL_OPTIONS = ['principal', 'allow-principal', 'deny-principal'] as const
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

export async function listAcls(call: AclCall): Promise<CommandOutput> {
  const filters = filtersOf(call)
  const acls = (await withAuthorizer(call, (client) => matching(client, filters))).map(aclModel)
  const names = ['PRINCIPAL', 'PERMISSION', 'OPERATION', 'RESOURCE', 'NAME', 'PATTERN', 'HOST']
  return { json: { acls }, lines: table(names, acls.map(Object.values)) }
}

export async function addAcls(call: AclCall): Promise<CommandOutput> {
  for (const options of [PRINCIPAL_OPTIONS, ['operation'], RESOURCE_OPTIONS] as const)
    requireAny(call, options)
  const acls = filtersOf(call).map(toNewAcl)
  await withAuthorizer(call, (client) => createAcls(client, acls))
  return changeOutput('created', acls)
}

export async function removeAcls(call: AclCall): Promise<CommandOutput> {
  requireAny(call, [...PRINCIPAL_OPTIONS, ...RESOURCE_OPTIONS])
  // As in `create` and in kafka-acls, a name is literal.
  const filters = filtersOf(call, NAMED_RESOURCES.some(call.isGiven) ? 'literal' : 'any')
  return withAuthorizer(call, async (client) => {
    const acls = await matching(client, filters)
    await deleteAcls(client, filters)
    const left = call.isGiven('pattern') ? [] : await matching(client, filtersOf(call, 'any'))
    // The deletion can take a moment to reach this broker.
    const others = left.filter(
      ({ resourcePatternType }) => resourcePatternType === aclCode('patternType', 'prefixed'),
    )
    if (others.length > 0 && NAMED_RESOURCES.some(call.isGiven))
      call.notify(
        `${counted(others.length, 'prefixed ACL')} with that name remained. To delete those too, add --pattern any`,
      )
    return changeOutput('deleted', acls)
  })
}

/** @throws UsageError */
function requireAny(call: AclCall, options: readonly OptionName<AclOptions>[]): void {
  if (!options.some(call.isGiven)) throw new UsageError(`--${options.join(' or --')} is required`)
}

/** Runs requests, and explains how to enable ACLs if the broker has no authorizer. */
async function withAuthorizer<T>(
  call: AclCall,
  send: (client: RequestClient) => Promise<T>,
): Promise<T> {
  try {
    return await send((await call.kafka()).brokers.client)
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.SECURITY_DISABLED) throw error
    const settings = `--set authorizer.class.name=${AUTHORIZER} --set super.users=User:ANONYMOUS`
    throw withAdvice(
      new Error('ACLs are disabled, because the broker has no authorizer.', { cause: error }),
      `To enable them, restart it with these settings, and replace ANONYMOUS if you authenticate: ${settings}`,
    )
  }
}

async function matching(client: RequestClient, filters: readonly AclFilter[]): Promise<NewAcl[]> {
  // Several filters can match the same ACL.
  const found = new Map<string, NewAcl>()
  for (const filter of filters) {
    for (const { acls, patternType, ...resource } of await findAcls(client, filter)) {
      for (const entry of acls) {
        const acl = { ...resource, resourcePatternType: patternType, ...entry }
        found.set(JSON.stringify(aclModel(acl)), acl)
      }
    }
  }
  return [...found.keys()].sort().map((key) => found.get(key)!)
}

const parseCode = (option: string, kind: AclEnum, name: string): number =>
  withUsageErrors(`--${option}`, () => aclCode(kind, name.replaceAll('-', '_')))

/** Returns a filter for each combination of the options. An omitted option matches everything. */
function filtersOf(call: AclCall, defaultPattern = 'any'): readonly AclFilter[] {
  const operations = listOf(call.values('operation')).map((name) => ({
    operation: parseCode('operation', 'operation', name),
  }))
  const hosts = listOf(call.values('host')).map((hostFilter) => ({ hostFilter }))
  let filters: AclFilter[] = [
    {
      resourceTypeFilter: ANY,
      resourceNameFilter: null,
      patternTypeFilter: parseCode(
        'pattern',
        'patternType',
        call.value('pattern') ?? defaultPattern,
      ),
      principalFilter: null,
      hostFilter: null,
      operation: ANY,
      permissionType: parseCode('permission', 'permissionType', call.value('permission') ?? 'any'),
    },
  ]
  for (const choices of [principalsOf(call), resourcesOf(call), operations, hosts]) {
    if (choices.length === 0) continue
    filters = filters.flatMap((filter) => choices.map((choice) => ({ ...filter, ...choice })))
  }
  return filters
}

function principalsOf(call: AclCall): Partial<AclFilter>[] {
  if (
    call.isGiven('permission') &&
    (call.isGiven('allow-principal') || call.isGiven('deny-principal'))
  ) {
    throw new UsageError('--permission cannot be used with --allow-principal or --deny-principal')
  }
  const select = (option: ValueName<AclOptions>, permission?: string): Partial<AclFilter>[] =>
    call
      .values(option)
      // The distinguished name of a certificate contains commas.
      .flatMap((text) => (text.includes('=') ? text : listOf([text])))
      .map((name) => ({
        principalFilter: name.includes(':') ? name : `User:${name}`,
        ...(permission && { permissionType: aclCode('permissionType', permission) }),
      }))
  return [
    ...select('principal'),
    ...select('allow-principal', 'allow'),
    ...select('deny-principal', 'deny'),
  ]
}

function resourcesOf(call: AclCall): Partial<AclFilter>[] {
  const resource = (option: string, resourceNameFilter: string): Partial<AclFilter> => ({
    resourceTypeFilter: parseCode(option, 'resourceType', option),
    resourceNameFilter,
  })
  const named = NAMED_RESOURCES.flatMap((option) =>
    listOf(call.values(option)).map((name) => resource(option, name)),
  )
  return call.has('cluster') ? [...named, resource('cluster', CLUSTER_NAME)] : named
}

/** Replaces the wildcards of a filter with the defaults of a new ACL. @throws UsageError */
function toNewAcl(filter: AclFilter): NewAcl {
  const { patternTypeFilter: pattern, permissionType, operation } = filter
  if (operation === ANY || pattern === aclCode('patternType', 'match')) {
    throw new UsageError('--operation any and --pattern match can only list or delete ACLs')
  }
  if (
    filter.principalFilter === 'User:' ||
    filter.resourceNameFilter === '' ||
    filter.hostFilter === ''
  ) {
    throw new UsageError('a principal, resource or host is empty; check for an extra comma')
  }
  return {
    resourceType: filter.resourceTypeFilter,
    resourceName: filter.resourceNameFilter!,
    resourcePatternType: pattern === ANY ? aclCode('patternType', 'literal') : pattern,
    principal: filter.principalFilter!,
    host: filter.hostFilter ?? '*',
    operation,
    permissionType: permissionType === ANY ? aclCode('permissionType', 'allow') : permissionType,
  }
}

/** The fields are in the order of the table's columns. */
const aclModel = (acl: NewAcl) => ({
  principal: acl.principal,
  permission: aclName('permissionType', acl.permissionType),
  operation: aclName('operation', acl.operation),
  resourceType: aclName('resourceType', acl.resourceType),
  resourceName: acl.resourceName,
  patternType: aclName('patternType', acl.resourcePatternType),
  host: acl.host,
})

function changeOutput(verb: string, acls: readonly NewAcl[]): CommandOutput {
  const principals = [...new Set(acls.map(({ principal }) => principal))].join(', ')
  const sentence = `${verb} ${counted(acls.length, 'ACL')}${principals && ` for ${principals}`}`
  return { json: { acls: acls.map(aclModel) }, lines: [cell(sentence)] }
}
