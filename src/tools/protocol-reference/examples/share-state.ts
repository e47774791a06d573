import {
  DeleteShareGroupStateRequest,
  DeleteShareGroupStateResponse,
} from '../../../protocol/schema/delete-share-group-state.ts'
import {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from '../../../protocol/schema/initialize-share-group-state.ts'
import {
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse,
} from '../../../protocol/schema/read-share-group-state.ts'
import {
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse,
} from '../../../protocol/schema/read-share-group-state-summary.ts'
import {
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from '../../../protocol/schema/write-share-group-state.ts'
import { type Examples, example } from './example.ts'
import { ORDERS } from './scenario.ts'

/** A message about the first partition of the orders. */
const orders = <P>(partition: P) => [
  { topicId: ORDERS, partitions: [{ partition: 0, ...partition }] },
]
const fine = { errorCode: 0, errorMessage: null }
const stateBatches = [{ firstOffset: 41, lastOffset: 41, deliveryState: 0, deliveryCount: 1 }]

export const shareStateExamples: Examples = {
  InitializeShareGroupState: example(
    'broker-2',
    InitializeShareGroupStateRequest,
    { groupId: 'billing', topics: orders({ stateEpoch: 1, startOffset: 0 }) },
    InitializeShareGroupStateResponse,
    { results: orders(fine) },
  ),
  ReadShareGroupState: example(
    'broker-2',
    ReadShareGroupStateRequest,
    { groupId: 'billing', topics: orders({ leaderEpoch: 5 }) },
    ReadShareGroupStateResponse,
    { results: orders({ ...fine, stateEpoch: 1, startOffset: 41, stateBatches }) },
  ),
  WriteShareGroupState: example(
    'broker-2',
    WriteShareGroupStateRequest,
    {
      groupId: 'billing',
      topics: orders({
        stateEpoch: 1,
        leaderEpoch: 5,
        startOffset: 41,
        deliveryCompleteCount: 0,
        stateBatches,
      }),
    },
    WriteShareGroupStateResponse,
    { results: orders(fine) },
  ),
  DeleteShareGroupState: example(
    'broker-2',
    DeleteShareGroupStateRequest,
    { groupId: 'billing', topics: orders({}) },
    DeleteShareGroupStateResponse,
    { results: orders(fine) },
  ),
  ReadShareGroupStateSummary: example(
    'broker-2',
    ReadShareGroupStateSummaryRequest,
    { groupId: 'billing', topics: orders({ leaderEpoch: 5 }) },
    ReadShareGroupStateSummaryResponse,
    {
      results: orders({
        ...fine,
        stateEpoch: 1,
        leaderEpoch: 5,
        startOffset: 41,
        deliveryCompleteCount: 0,
      }),
    },
  ),
}
