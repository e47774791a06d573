// Derives the ACLs that would allow a denied request.

import type { ApiName } from '../../../protocol/api-keys.js'
import type { Failure } from '../../history/failures.js'
import type { MissingAcl } from '../rules/remedies/remedy.js'

/** The requests that need another operation than those of consumers and transactional producers. */
const OPERATIONS: Readonly<Partial<Record<ApiName, string>>> = {
  AddPartitionsToTxn: 'write',
  ConsumerGroupDescribe: 'describe',
  CreatePartitions: 'alter',
  CreateTopics: 'create',
  DeleteGroups: 'delete',
  DeleteRecords: 'delete',
  DeleteShareGroupOffsets: 'delete',
  DeleteTopics: 'delete',
  DescribeGroups: 'describe',
  DescribeShareGroupOffsets: 'describe',
  DescribeTopicPartitions: 'describe',
  DescribeTransactions: 'describe',
  Produce: 'write',
  ShareGroupDescribe: 'describe',
  StreamsGroupDescribe: 'describe',
}

/** `samsa acls create` would read these names as a list or a wildcard, and allow other resources. */
const NOT_LITERAL = /,|^\*$|^\s|\s$/

/** @returns nothing if the failure does not name its resource */
export function missingAcls(failure: Failure, topic: string | undefined): readonly MissingAcl[] {
  const { api, error, principal, groupId, transactionalId } = failure
  if (api === undefined || principal === undefined) return []
  const acl = (operation: string, resource: MissingAcl['resource'], name?: string): MissingAcl[] =>
    name === undefined || NOT_LITERAL.test(name) ? [] : [{ principal, operation, resource, name }]
  const operation = OPERATIONS[api]
  switch (error) {
    case 'GROUP_AUTHORIZATION_FAILED':
      return acl(api === 'OffsetDelete' ? 'delete' : (operation ?? 'read'), 'group', groupId)
    case 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED':
      return acl(operation ?? 'write', 'transactional-id', transactionalId)
    case 'TOPIC_AUTHORIZATION_FAILED':
      // Both consumers and producers fail at their first Metadata request.
      if (api === 'Metadata')
        return [...acl('read', 'topic', topic), ...acl('write', 'topic', topic)]
      return acl(operation ?? 'read', 'topic', topic)
    default:
      return []
  }
}
