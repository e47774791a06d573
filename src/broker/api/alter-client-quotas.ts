import { type ApiError, apiError, toApiError } from '../../controller/api-error.ts'
import { isKnownHost } from '../../env/net/host.ts'
import { QuotaEntityType } from '../../metadata/client-quota.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, errorText } from '../../protocol/errors.ts'
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../protocol/schema/alter-client-quotas.ts'
import { AclOperation } from '../../security/authorizer.ts'
import {
  type ClusterAlterationServices,
  requireClusterAccess,
} from '../cluster/cluster-alteration.ts'
import { forward } from '../cluster/forwarding.ts'

const UNAUTHORIZED_MESSAGE = errorText(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)

type Entry = AlterClientQuotasRequest['entries'][number]

/** Sets and removes client quotas (Kafka's `ControllerApis.handleAlterClientQuotas`). */
export const alterClientQuotas = (services: ClusterAlterationServices): Handler =>
  handler(AlterClientQuotasRequest, AlterClientQuotasResponse, {
    handle: async (context, request) => {
      requireClusterAccess(
        services.authorizer,
        context,
        AclOperation.ALTER_CONFIGS,
        UNAUTHORIZED_MESSAGE,
      )
      const problems = await Promise.all(request.entries.map(validateHost))
      const entries = request.entries.filter((_, index) => problems[index] === undefined)
      const refused = request.entries.flatMap(({ entity }, index) => {
        const problem = problems[index]
        return problem === undefined ? [] : [{ entity, ...problem }]
      })
      if (entries.length === 0) return { entries: refused }
      const forwarded = { ...request, entries }
      const { apiVersion } = context
      const response = await forward(services, 'AlterClientQuotas', apiVersion, forwarded, context)
      return { ...response, entries: [...response.entries, ...refused] }
    },
    refuse: ({ entries }, error) => ({
      entries: entries.map(({ entity }) => ({ entity, ...toApiError(error) })),
    }),
  })

/** Resolves the host name here, because the controller decides synchronously and cannot. */
async function validateHost({ entity }: Entry): Promise<ApiError | undefined> {
  const [only] = entity
  if (entity.length !== 1 || only!.entityType !== QuotaEntityType.IP) return undefined
  const { entityName: name } = only!
  if (name === null || name === '' || (await isKnownHost(name))) return undefined
  return apiError(ErrorCode.INVALID_REQUEST, `${name} is not a valid IP or resolvable host.`)
}
