import type { Handler } from '../../network/handler.ts'
import { describeQuorum as describeQuorumWith } from '../../raft/wire/describe-quorum.ts'
import { AclOperation, type Authorizer, type Subject } from '../../security/authorizer.ts'
import {
  type ClusterAlterationServices,
  requireClusterAccess,
} from '../cluster/cluster-alteration.ts'
import { forward } from '../cluster/forwarding.ts'

/** Forwards DescribeQuorum to the leader of the metadata log. */
export const describeQuorum = (services: ClusterAlterationServices): Handler =>
  describeQuorumWith((request, context) => {
    requireDescribeQuorum(services.authorizer, context)
    return forward(services, 'DescribeQuorum', context.apiVersion, request, context)
  })

/** @throws KafkaError CLUSTER_AUTHORIZATION_FAILED */
export function requireDescribeQuorum(authorizer: Authorizer, subject: Subject): void {
  requireClusterAccess(authorizer, subject, AclOperation.DESCRIBE)
}
