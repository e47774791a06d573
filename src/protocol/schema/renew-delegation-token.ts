import { bytes, type Infer, int16, int32, int64, request, response } from '../codec/index.ts'

export const RenewDelegationTokenRequest = request('RenewDelegationToken', '1-2', '2+', () => ({
  hmac: bytes.secret,
  renewPeriodMs: int64,
}))
export type RenewDelegationTokenRequest = Infer<typeof RenewDelegationTokenRequest>

export const RenewDelegationTokenResponse = response('RenewDelegationToken', '1-2', '2+', () => ({
  errorCode: int16,
  expiryTimestampMs: int64,
  throttleTimeMs: int32.default(0),
}))
export type RenewDelegationTokenResponse = Infer<typeof RenewDelegationTokenResponse>
