/** Disables the connection rate limits. */
export const ANY_RATE = {
  maxConnectionRate: Number.POSITIVE_INFINITY,
  rateWindow: { samples: 11, sampleMs: 1000 },
  listeners: new Map(),
  protectedListener: undefined,
} as const
