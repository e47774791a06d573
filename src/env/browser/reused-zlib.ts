import type * as Node from '../reused-zlib.js'

export const gunzipInto: typeof Node.gunzipInto = () => undefined
