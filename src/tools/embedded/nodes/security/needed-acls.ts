// Derives the ACLs of services from the authorizer's recorded decisions.

import { ANONYMOUS } from '../../../../network/handler.ts'
import { aclName } from '../../../../security/acl/acl-codes.ts'
import { AclOperation } from '../../../../security/authorizer.ts'
import { listed } from '../../../../util/format.ts'
import { aclEntries } from '../../../diagnostics/acls/acl-text.ts'
import { type LeastAcl, leastAcls } from '../../../diagnostics/acls/least-acls.ts'
import {
  type AccessHistory,
  MAX_RESOURCES,
  type UsedPermission,
} from '../../../diagnostics/history/access-history.ts'
import type { NeededAcls, NeededAclsQuery, NeededResource } from '../../options/needed-acls.ts'

type Acl = LeastAcl<UsedPermission>

const COVERAGE =
  'This list covers only what the clients did in this run. Other paths, such as error handling, can need more.'

/** @throws TypeError if the query is invalid, or selects no client although there are some */
export function neededAcls(
  histories: readonly AccessHistory[],
  query: NeededAclsQuery,
): NeededAcls {
  checkQuery(query)
  const all = [...new Set(histories)].flatMap((each) => [...each])
  const used = select(all, query)
  const byPrincipal = Map.groupBy(used, ({ principal }) => principalOf(query.as ?? principal))
  const own = [...byPrincipal.keys()].sort().map((principal) => {
    return { principal, acls: leastAcls(byPrincipal.get(principal)!) }
  })
  const resources = own.flatMap(({ principal, acls }) =>
    acls.map((acl) => resourceOf(principal, acl)),
  )
  const isComplete = histories.every(({ isIncomplete }) => !isIncomplete)
  const notes = [
    used.length === 0
      ? 'No application has needed a permission since the broker started.'
      : COVERAGE,
    !isComplete &&
      `The list is incomplete, because the broker records at most ${MAX_RESOURCES} resources, and no very long names. Restart it, and run fewer tests.`,
    used.some(({ wasDenied }) => wasDenied) &&
      'Some operations were denied, so a client may have stopped early. For the whole list, run it without ACLs.',
    query.client !== undefined &&
      used.some(({ isForRegistry }) => isForRegistry) &&
      'Requests to the schema registry have no client id, so the ACL on _schemas covers all of them without a login. Remove it if this service does not use the registry.',
    ...own.flatMap(({ acls }) => acls.map(noteOn)),
  ]
  return {
    acls: resources.flatMap(aclEntries) as NeededAcls['acls'],
    resources,
    notes: notes.filter((note) => typeof note === 'string'),
    isComplete,
  }
}

function checkQuery(query: NeededAclsQuery): void {
  for (const [name, value] of Object.entries(query)) {
    if (!['user', 'client', 'as'].includes(name))
      throw new TypeError(`Unknown option ${name}. Valid options: user, client, as`)
    if (value !== undefined && (typeof value !== 'string' || value === ''))
      throw new TypeError(`${name} must be a non-empty string`)
  }
}

const principalOf = (user: string): string => (user.startsWith('User:') ? user : `User:${user}`)

function select(
  all: readonly UsedPermission[],
  { user, client }: NeededAclsQuery,
): readonly UsedPermission[] {
  const selected = all.filter(
    ({ principal, clientId }) =>
      (user === undefined || principal === principalOf(user)) &&
      (client === undefined || clientId?.startsWith(client)),
  )
  if (client !== undefined && selected.length > 0) {
    const unattributed = all.filter((each) => each.isForRegistry && each.principal === ANONYMOUS)
    return [...selected, ...unattributed]
  }
  if (selected.length > 0 || all.length === 0) return selected
  const users = listed([...new Set(all.map(({ principal }) => principal))], 10)
  const clientIds = listed(clientIdsOf(all), 10)
  throw new TypeError(
    `No recorded client matches. Principals: ${users}. Client ids without a login: ${clientIds}`,
  )
}

const clientIdsOf = (permissions: readonly UsedPermission[]): readonly string[] =>
  [...new Set(permissions.flatMap(({ clientId }) => clientId || []))].sort()

function resourceOf(principal: string, acl: Acl): NeededResource {
  const { type, name, isPrefix, operations, permissions } = acl
  return {
    principal,
    operations: operations.map((each) => aclName('operation', each)),
    resourceType: aclName('resourceType', type),
    resourceName: name,
    patternType: isPrefix ? 'PREFIXED' : 'LITERAL',
    example: isPrefix ? permissions[0]!.resourceName : null,
    clientIds: clientIdsOf(permissions),
    isForRegistry: permissions.every(({ isForRegistry }) => isForRegistry),
  } as NeededResource
}

function noteOn({ name, isPrefix, reason, operations, permissions }: Acl): string | undefined {
  if (reason === 'random' && !isPrefix)
    return `The name ${name} seems to be random from its start, so its ACL will not match the next run. Give it a fixed prefix in the service.`
  if (reason !== 'streams') return undefined
  const hasRepartition = permissions.some(({ resourceName }) =>
    resourceName.endsWith('-repartition'),
  )
  const later = [
    !operations.includes(AclOperation.READ) && 'read to restore its state',
    hasRepartition &&
      !operations.includes(AclOperation.DELETE) &&
      'delete to purge its repartition topics',
  ].filter((each) => each !== false)
  if (later.length === 0) return undefined
  return `On the prefix ${name}, Kafka Streams also needs ${listed(later)}, which this run did not do.`
}
