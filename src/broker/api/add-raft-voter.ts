import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { AddRaftVoterRequest, AddRaftVoterResponse } from '../../protocol/schema/add-raft-voter.ts'
import {
  type ClusterAlterationServices,
  requireVoterChanges,
} from '../cluster/cluster-alteration.ts'
import { forward } from '../cluster/forwarding.ts'

/** Adds a voter to the metadata quorum (KIP-853). */
export const addRaftVoter = (services: ClusterAlterationServices): Handler =>
  handler(AddRaftVoterRequest, AddRaftVoterResponse, {
    handle: (context, request) => {
      requireVoterChanges(services.authorizer, context)
      return forward(services, 'AddRaftVoter', context.apiVersion, request, context)
    },
    refuse: (_, error) => toApiError(error),
  })
