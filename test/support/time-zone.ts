import type { Teardown } from './teardown.ts'

/** Sets the time zone of this process until the test ends. */
export function setTimeZone(t: Teardown, zone: string): void {
  const { TZ } = process.env
  process.env.TZ = zone
  t.teardown(() => {
    if (TZ === undefined) delete process.env.TZ
    else process.env.TZ = TZ
  })
}
