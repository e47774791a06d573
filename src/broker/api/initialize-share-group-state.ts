import { type Handler, handler } from '../../network/handler.ts'
import {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from '../../protocol/schema/initialize-share-group-state.ts'
import { requiringClusterAction } from '../cluster/cluster-alteration.ts'
import { errorForEachPartition, type ShareStateServices } from '../share/share-state-requests.ts'

/** Initializes or resets a share group's state for the given partitions (KIP-932). */
export const initializeShareGroupState = ({
  authorizer,
  shareStates,
}: ShareStateServices): Handler =>
  requiringClusterAction(
    authorizer,
    handler(InitializeShareGroupStateRequest, InitializeShareGroupStateResponse, {
      handle: (_, request) => shareStates.initialize(request),
      refuse: (request, error) => errorForEachPartition(request, error, {}),
    }),
  )
