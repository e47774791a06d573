import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../../protocol/schema/remove-raft-voter.ts'
import {
  type ClusterAlterationServices,
  requireVoterChanges,
} from '../cluster/cluster-alteration.ts'
import { forward } from '../cluster/forwarding.ts'

/** Removes a voter from the metadata quorum (KIP-853). */
export const removeRaftVoter = (services: ClusterAlterationServices): Handler =>
  handler(RemoveRaftVoterRequest, RemoveRaftVoterResponse, {
    handle: (context, request) => {
      requireVoterChanges(services.authorizer, context)
      return forward(services, 'RemoveRaftVoter', context.apiVersion, request, context)
    },
    refuse: (_, error) => toApiError(error),
  })
