import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { CreateAclsRequest, CreateAclsResponse } from '../../protocol/schema/create-acls.ts'
import { type AclRequestServices, handleAclRequest } from '../acl-request.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

const DISABLED = 'No Authorizer is configured.'

/** Adds ACLs (Kafka's `AclApis.handleCreateAcls`). */
export const createAcls = (services: AclRequestServices & ClusterAlterationServices): Handler =>
  handler(CreateAclsRequest, CreateAclsResponse, {
    handle: (context, request) =>
      handleAclRequest(services, context, request.creations, DISABLED, () =>
        alterCluster(services, 'CreateAcls', request, context),
      ),
    refuse: ({ creations }, error) => ({
      results: creations.map(() => toApiError(error)),
    }),
  })
