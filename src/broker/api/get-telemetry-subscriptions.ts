import { type Handler, handler } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/field.ts'
import {
  GetTelemetrySubscriptionsRequest,
  GetTelemetrySubscriptionsResponse,
} from '../../protocol/schema/get-telemetry-subscriptions.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'

/** Returns the metrics that a client should push (KIP-714). */
export const getTelemetrySubscriptions = ({
  telemetry,
}: {
  readonly telemetry: ClientTelemetry
}): Handler =>
  handler(GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse, {
    handle: (context, { clientInstanceId }) => telemetry.subscribe(context, clientInstanceId),
    refuse: (_, { code }) => ({
      errorCode: code,
      clientInstanceId: ZERO_UUID,
      subscriptionId: 0,
      acceptedCompressionTypes: [],
      pushIntervalMs: 0,
      telemetryMaxBytes: 0,
      deltaTemporality: false,
      requestedMetrics: [],
    }),
  })
