import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  PushTelemetryRequest,
  PushTelemetryResponse,
} from '../../protocol/schema/push-telemetry.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'

/** Accepts a client's metrics (KIP-714). */
export const pushTelemetry = ({ telemetry }: { readonly telemetry: ClientTelemetry }): Handler =>
  handler(PushTelemetryRequest, PushTelemetryResponse, {
    handle: (context, request) => {
      telemetry.push(context, request)
      return { errorCode: ErrorCode.NONE }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
