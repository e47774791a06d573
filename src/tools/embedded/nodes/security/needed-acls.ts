// Derives the ACLs of services from the authorizer's recorded decisions.

import { ANONYMOUS } from '../../../../network/handler.ts'
import { aclName } from '../../../../security/acl/acl-codes.ts'
import { AclOperation, ResourceType } from '../../../../security/authorizer.ts'
import { listed } from '../../../../util/format.ts'
import { aclEntries } from '../../../diagnostics/acls/acl-text.ts'
import { type LeastAcl, leastAcls } from '../../../diagnostics/acls/least-acls.ts'
import { namesCovering } from '../../../diagnostics/acls/pattern-names.ts'
import {
  type AccessHistory,
  type ClientUsage,
  MAX_RESOURCES,
  type UsedPermission,
} from '../../../diagnostics/history/access-history.ts'
import type { NeededAcls, NeededAclsQuery, NeededResource } from '../../options/needed-acls.ts'

/** With `pattern`, a subscription needs it for the topics that match now or later. */
type Need = UsedPermission & { readonly isPrefix?: boolean; readonly pattern?: string }
type Acl = LeastAcl<Need>

const COVERAGE =
  'This list covers only what the clients did in this run. Other paths, such as error handling, can need more.'

/** @throws TypeError if the query is invalid, or selects no client although there are some */
export function neededAcls(
  histories: readonly AccessHistory[],
  query: NeededAclsQuery,
): NeededAcls {
  checkQuery(query)
  const all = [...new Set(histories)].flatMap((each) => [...each])
  const usages = [...new Set(histories)]
    .flatMap((each) => each.usages)
    .filter((each) => isSelected(each, query))
  const used: readonly Need[] = [...select(all, query), ...usages.flatMap(patternNeeds)]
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
    ...usageNotes(usages),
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

const isSelected = (
  { principal, clientId }: Pick<UsedPermission, 'principal' | 'clientId'>,
  { user, client }: NeededAclsQuery,
): boolean =>
  (user === undefined || principal === principalOf(user)) &&
  (client === undefined || clientId?.startsWith(client) === true)

function patternNeeds({ principal, clientId, patterns }: ClientUsage): readonly Need[] {
  const client = { principal, clientId, isForRegistry: false, wasDenied: false }
  const access = { operation: AclOperation.READ, type: ResourceType.TOPIC }
  return [...patterns].flatMap((pattern) =>
    (namesCovering(pattern) ?? []).map(({ name, isPrefix }) => {
      return { ...client, ...access, resourceName: name, isPrefix, pattern }
    }),
  )
}

/** @param usages can have several entries for a client, one from each broker */
function usageNotes(usages: readonly ClientUsage[]): readonly (string | false)[] {
  const clients = [...Map.groupBy(usages, ({ principal, clientId }) => clientId || principal)]
  const namesWith = (
    ...wanted: Parameters<ClientUsage['actions']['has']>[0][]
  ): readonly string[] =>
    clients
      .filter(([, own]) => wanted.every((action) => own.some(({ actions }) => actions.has(action))))
      .map(([name]) => name)
  const listers = namesWith('list-topics', 'join-classic-group')
  const creators = namesWith('create-topics')
  const patterns = new Set(usages.flatMap((each) => [...each.patterns]))
  return [
    ...[...patterns].map(
      (pattern) =>
        namesCovering(pattern) === undefined &&
        `The subscription ${JSON.stringify(pattern)} has no fixed start, so the list covers only the topics of this run. The consumer ignores a new topic, without an error, until you allow read on it.`,
    ),
    listers.length > 0 &&
      `${listed(listers)} listed all topics and joined a classic group, whose patterns the broker cannot see. If it subscribes to a pattern, allow read on that prefix: it ignores other topics without an error.`,
    creators.length > 0 &&
      `If ${listed(creators)} uses the id, the partition count or the configs that CreateTopics returns, add describeConfigs on that topic.`,
  ]
}

function select(all: readonly UsedPermission[], query: NeededAclsQuery): readonly UsedPermission[] {
  const selected = all.filter((each) => isSelected(each, query))
  if (query.client !== undefined && selected.length > 0) {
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
    example: isPrefix ? (permissions[0]!.pattern ?? permissions[0]!.resourceName) : null,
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
