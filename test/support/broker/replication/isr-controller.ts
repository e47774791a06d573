import type { ControllerChannel } from '../../../../src/controller/channel.ts'
import type { DecisionContext } from '../../../../src/controller/decision.ts'
import { alterPartition } from '../../../../src/controller/topics/alter-partition.ts'
import type { BrokerConfig } from '../../../../src/metadata/config/broker-config.ts'
import type { MetadataImage } from '../../../../src/metadata/image.ts'
import { bootstrapLevels } from '../../../../src/metadata/metadata-versions.ts'
import { decodeRecord, encodeRecord, type MetadataRecord } from '../../../../src/metadata/record.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import type { AlterPartitionRequest } from '../../../../src/protocol/schema/alter-partition.ts'

/** The latest production feature levels. */
export const FEATURES: readonly MetadataRecord[] = [...bootstrapLevels()].map(
  ([name, featureLevel]) => ({ type: 'FeatureLevelRecord', data: { name, featureLevel } }),
)

/**
 * Returns a channel that applies the real controller's AlterPartition logic.
 * @param commit publishes the resulting records to the brokers
 * @param canReachController whether a broker can reach the controller
 */
export function isrController(
  image: MetadataImage,
  config: BrokerConfig,
  commit: (records: readonly MetadataRecord[]) => void,
  canReachController: (brokerId: number) => boolean = () => true,
): ControllerChannel {
  const request = async (_api: string, _version: number, request: AlterPartitionRequest) => {
    if (!canReachController(request.brokerId)) throw new KafkaError(ErrorCode.NOT_CONTROLLER)
    const context = { image, config } as unknown as DecisionContext
    const { records, response } = alterPartition(context, request)
    commit(records.map((record) => decodeRecord(encodeRecord(record))))
    return response
  }
  return { request } as unknown as ControllerChannel
}
