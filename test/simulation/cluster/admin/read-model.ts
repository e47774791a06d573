import { OFFSETS_TOPIC } from '../../../../src/coordinator/group/offsets-topic.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../../src/coordinator/transaction/transaction-config.ts'
import {
  requireTransactionState,
  transactionStateName,
} from '../../../../src/coordinator/transaction/transaction-state.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { groupRecords, transactionRecords } from '../../../../src/protocol/record-types.ts'
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from '../../../../src/protocol/schema/consumer-group-describe.ts'
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from '../../../../src/protocol/schema/describe-transactions.ts'
import {
  ListGroupsRequest,
  ListGroupsResponse,
} from '../../../../src/protocol/schema/list-groups.ts'
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../../../src/protocol/schema/list-transactions.ts'
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from '../../../../src/protocol/schema/share-group-describe.ts'
import type {
  TransactionLogKey,
  TransactionLogValue,
} from '../../../../src/protocol/schema/transaction-records.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { Client } from '../../../support/cluster/client.ts'
import { decodeBatch } from '../coordinators/records.ts'
import type { SimulationContext } from '../simulated-workload.ts'

/** The fields that a group record may have. */
interface GroupFields {
  readonly group?: string
  readonly groupId?: string
  readonly memberId?: string
  readonly epoch?: number
  readonly memberEpoch?: number
}

interface DescribedGroup {
  readonly errorCode: number
  readonly groupId: string
  readonly groupEpoch: number
  readonly members: readonly { readonly memberId: string; readonly memberEpoch: number }[]
}

/** Checks that lists and descriptions show only what a committed record states. `OffsetModel` covers offsets. */
export class ReadModel {
  readonly #facts = new Set<string>()
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    const { observer, counters } = context
    observer.onCommitted.push((batch, { topic }) => {
      if (topic === OFFSETS_TOPIC) this.#addGroupFacts(batch)
      if (topic === TRANSACTION_STATE_TOPIC) this.#addTransactionFacts(batch)
    })
    const checkGroups = ({ groups }: { readonly groups: readonly DescribedGroup[] }): void => {
      for (const group of groups) this.#checkGroup(group)
    }
    observer.onRequest(
      ConsumerGroupDescribeRequest,
      ConsumerGroupDescribeResponse,
      () => checkGroups,
    )
    observer.onRequest(ShareGroupDescribeRequest, ShareGroupDescribeResponse, () => checkGroups)
    observer.onRequest(ListGroupsRequest, ListGroupsResponse, () => ({ groups }) => {
      for (const { groupId } of groups) this.#require(`group ${groupId}`)
    })
    observer.onRequest(ListTransactionsRequest, ListTransactionsResponse, () => (response) => {
      for (const { transactionalId, transactionState } of response.transactionStates) {
        this.#require(`${transactionalId} is ${transactionState}`)
      }
    })
    observer.onRequest(
      DescribeTransactionsRequest,
      DescribeTransactionsResponse,
      () => (response) => {
        for (const each of response.transactionStates) {
          if (each.errorCode !== ErrorCode.NONE) continue
          this.#require(
            `${each.transactionalId} is ${each.transactionState} in epoch ${each.producerEpoch}`,
          )
          counters['described transactions']++
        }
      },
    )
  }

  #addGroupFacts(batch: Buffer): void {
    for (const { key, value } of decodeBatch(groupRecords, batch)) {
      const fields = { ...(key as GroupFields), ...(value as GroupFields) }
      const groupId = fields.groupId ?? fields.group
      this.#facts.add(`group ${groupId}`)
      this.#facts.add(`group ${groupId} in epoch ${fields.epoch}`)
      // A member has epoch 0 until its first assignment record.
      this.#facts.add(`member ${fields.memberId} in epoch ${fields.memberEpoch ?? 0}`)
    }
  }

  #addTransactionFacts(batch: Buffer): void {
    for (const { key, value } of decodeBatch(transactionRecords, batch)) {
      const { transactionStatus, producerEpoch } = value as TransactionLogValue
      const state = transactionStateName(requireTransactionState(transactionStatus))
      const fact = `${(key as TransactionLogKey).transactionalId} is ${state}`
      this.#facts.add(fact).add(`${fact} in epoch ${producerEpoch}`)
    }
  }

  #checkGroup({ errorCode, groupId, groupEpoch, members }: DescribedGroup): void {
    if (errorCode !== ErrorCode.NONE) return
    this.#require(`group ${groupId} in epoch ${groupEpoch}`)
    for (const { memberId, memberEpoch } of members) {
      this.#require(`member ${memberId} in epoch ${memberEpoch}`)
      this.context.counters['described members']++
    }
  }

  #require(fact: string): void {
    assertInvariant('no read shows state that can still be lost', this.#facts.has(fact), () => fact)
  }
}

/** Lists and describes the groups and transactions of a random broker. */
export async function inspect(client: Client, brokerIds: readonly number[]): Promise<void> {
  const id = client.pick(brokerIds)
  const [groups, transactions] = await Promise.all([
    client.request(id, ListGroupsRequest, ListGroupsResponse, {}),
    client.request(id, ListTransactionsRequest, ListTransactionsResponse, {
      stateFilters: [],
      producerIdFilters: [],
    }),
  ])
  const groupIds = groups?.groups.map(({ groupId }) => groupId) ?? []
  const transactionalIds = transactions?.transactionStates.map((each) => each.transactionalId) ?? []
  await Promise.all([
    client.request(id, ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, {
      groupIds,
      includeAuthorizedOperations: false,
    }),
    client.request(id, ShareGroupDescribeRequest, ShareGroupDescribeResponse, {
      groupIds,
      includeAuthorizedOperations: false,
    }),
    client.request(id, DescribeTransactionsRequest, DescribeTransactionsResponse, {
      transactionalIds,
    }),
  ])
}
