import { toApiError } from '../../controller/api-error.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { DescribeAclsRequest, DescribeAclsResponse } from '../../protocol/schema/describe-acls.ts'
import { findAcls } from '../../security/acl/acl-filter.ts'
import { AclOperation } from '../../security/authorizer.ts'
import { type AclRequestServices, handleAclRequest } from '../acl-request.ts'
import { requireClusterOperation } from '../cluster/cluster-alteration.ts'

const DISABLED = 'No Authorizer is configured on the broker'

type Resources = DescribeAclsResponse['resources']

export interface DescribeAclsServices extends AclRequestServices {
  readonly metadata: MetadataImage
}

/** Lists the ACLs that match a filter, grouped by resource (Kafka's `AclApis.handleDescribeAcls`). */
export const describeAcls = (services: DescribeAclsServices): Handler =>
  handler(DescribeAclsRequest, DescribeAclsResponse, {
    handle: (context, filter) =>
      handleAclRequest(services, context, [filter], DISABLED, () => {
        requireClusterOperation(services.authorizer, context, AclOperation.DESCRIBE)
        const resources = new Map<string, Resources[number]>()
        for (const acl of findAcls(services.metadata.security, filter)) {
          const { id: _, resourceType, resourceName, patternType, ...entry } = acl
          const key = `${resourceType} ${patternType} ${resourceName}`
          const resource = resources.getOrInsert(key, {
            resourceType,
            resourceName,
            patternType,
            acls: [],
          })
          resource.acls.push(entry)
        }
        return { errorCode: ErrorCode.NONE, errorMessage: '', resources: [...resources.values()] }
      }),
    refuse: (_, error) => ({ ...toApiError(error), resources: [] }),
  })
