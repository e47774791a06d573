import { bytes, type Infer, int16, int32, int64, request, response } from '../codec/index.ts'

export const ExpireDelegationTokenRequest = request('ExpireDelegationToken', '1-2', '2+', () => ({
  hmac: bytes.secret,
  expiryTimePeriodMs: int64,
}))
export type ExpireDelegationTokenRequest = Infer<typeof ExpireDelegationTokenRequest>

export const ExpireDelegationTokenResponse = response('ExpireDelegationToken', '1-2', '2+', () => ({
  errorCode: int16,
  expiryTimestampMs: int64,
  throttleTimeMs: int32.default(0),
}))
export type ExpireDelegationTokenResponse = Infer<typeof ExpireDelegationTokenResponse>
