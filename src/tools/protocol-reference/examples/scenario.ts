/**
 * The scenario of all examples: a shop produces orders to a three-node cluster, and the group
 * `billing` consumes them.
 */
export const CLUSTER = 'BrLUuRtcnqqMIKHCcPlbPA'
export const ORDERS = 'EsUA7Qt4eRBftGrw8ka-hw'
export const MEMBER = 'cXmC3W_1cv2OTC2c6yBRSA'
export const CLASSIC_MEMBER = 'billing-1-5f2b9d7e-3c41-4a8b-9f60-2d1e7c5a8b34'
/** Directory ids of the nodes. */
export const DIRECTORY_1 = '3PbC-lOLRFo6CVJVw2Qd_A'
export const DIRECTORY_2 = 'tDM8jPouu6fvIOxsMmWQKw'
export const DIRECTORY_3 = '5_Wp38SKlmI15kjtncBbcA'
export const INCARNATION = 'bDj49R91EYIkgQDTnCHd7Q'
/** 2026-01-01, 12:00 UTC. */
export const NOON = 1_767_268_800_000
export const HOUR = 3_600_000

export const PRODUCER = { producerId: 4000, producerEpoch: 1 }
export const PAYMENTS = 'payments-1'

export const listenerOf = (node: number) => ({
  name: 'PLAINTEXT',
  host: `kafka-${node}`,
  port: 9092,
})
export const controllerListenerOf = (node: number) => ({
  name: 'CONTROLLER',
  host: `kafka-${node}`,
  port: 9093,
})
