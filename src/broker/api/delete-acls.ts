import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { DeleteAclsRequest, DeleteAclsResponse } from '../../protocol/schema/delete-acls.ts'
import { type AclRequestServices, handleAclRequest } from '../acl-request.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

const DISABLED = 'No Authorizer is configured.'

/** Deletes and returns the ACLs that match the filters (Kafka's `AclApis.handleDeleteAcls`). */
export const deleteAcls = (services: AclRequestServices & ClusterAlterationServices): Handler =>
  handler(DeleteAclsRequest, DeleteAclsResponse, {
    handle: (context, request) =>
      handleAclRequest(services, context, request.filters, DISABLED, () =>
        alterCluster(services, 'DeleteAcls', request, context),
      ),
    refuse: ({ filters }, error) => ({
      filterResults: filters.map(() => ({ ...toApiError(error), matchingAcls: [] })),
    }),
  })
