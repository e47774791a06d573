import { type Handler, handler } from '../../network/handler.ts'
import {
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse,
} from '../../protocol/schema/read-share-group-state.ts'
import { requiringClusterAction } from '../cluster/cluster-alteration.ts'
import { errorForEachPartition, type ShareStateServices } from '../share/share-state-requests.ts'

/** Returns a share group's state to a new partition leader (KIP-932). */
export const readShareGroupState = ({ authorizer, shareStates }: ShareStateServices): Handler =>
  requiringClusterAction(
    authorizer,
    handler(ReadShareGroupStateRequest, ReadShareGroupStateResponse, {
      handle: (_, request) => shareStates.read(request),
      refuse: (request, error) =>
        errorForEachPartition(request, error, { stateEpoch: 0, startOffset: 0, stateBatches: [] }),
    }),
  )
