import { type Handler, handler } from '../../network/handler.ts'
import {
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from '../../protocol/schema/write-share-group-state.ts'
import { requiringClusterAction } from '../cluster/cluster-alteration.ts'
import { errorForEachPartition, type ShareStateServices } from '../share/share-state-requests.ts'

/** Persists share group state changes sent by a partition leader (KIP-932). */
export const writeShareGroupState = ({ authorizer, shareStates }: ShareStateServices): Handler =>
  requiringClusterAction(
    authorizer,
    handler(WriteShareGroupStateRequest, WriteShareGroupStateResponse, {
      handle: (_, request) => shareStates.write(request),
      refuse: (request, error) => errorForEachPartition(request, error, {}),
    }),
  )
