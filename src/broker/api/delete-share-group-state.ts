import { type Handler, handler } from '../../network/handler.ts'
import {
  DeleteShareGroupStateRequest,
  DeleteShareGroupStateResponse,
} from '../../protocol/schema/delete-share-group-state.ts'
import { requiringClusterAction } from '../cluster/cluster-alteration.ts'
import { errorForEachPartition, type ShareStateServices } from '../share/share-state-requests.ts'

/** Deletes a share group's state for the given partitions (KIP-932). */
export const deleteShareGroupState = ({ authorizer, shareStates }: ShareStateServices): Handler =>
  requiringClusterAction(
    authorizer,
    handler(DeleteShareGroupStateRequest, DeleteShareGroupStateResponse, {
      handle: (_, request) => shareStates.delete(request),
      refuse: (request, error) => errorForEachPartition(request, error, {}),
    }),
  )
