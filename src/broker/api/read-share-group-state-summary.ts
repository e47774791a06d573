import { type Handler, handler } from '../../network/handler.ts'
import {
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse,
} from '../../protocol/schema/read-share-group-state-summary.ts'
import { requiringClusterAction } from '../cluster/cluster-alteration.ts'
import { errorForEachPartition, type ShareStateServices } from '../share/share-state-requests.ts'

/** Returns a summary of a share group's state, for describing its offsets (KIP-932). */
export const readShareGroupStateSummary = ({
  authorizer,
  shareStates,
}: ShareStateServices): Handler =>
  requiringClusterAction(
    authorizer,
    handler(ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse, {
      handle: (_, request) => shareStates.readSummary(request),
      refuse: (request, error) =>
        errorForEachPartition(request, error, { stateEpoch: 0, leaderEpoch: 0, startOffset: 0 }),
    }),
  )
