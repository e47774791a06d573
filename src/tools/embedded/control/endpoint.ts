/** Sent with every response, so that clients can verify that they reached a samsa control API. */
export const API_HEADER = 'samsa-api-version'
export const API_VERSION = '1.0.0'

/** Path of the console page. Its API is below this path. */
export const CONSOLE_PATH = '/console'

/** The User-Agent header of samsa's own commands. */
export const COMMAND_USER_AGENT = 'samsa-command'

/** Path at which samsa's commands send their Kafka requests. It is not part of the documented API. */
export const KAFKA_PATH = '/kafka'
export const BINARY_TYPE = 'application/octet-stream'
/** A response at that path starts with the virtual time in ms as a double, which is NaN for the system's time. */
export const TIME_BYTES = 8

/** Path at which `samsa reset` learns what it would delete. It is not part of the documented API. */
export const RESET_PREVIEW_PATH = '/reset/preview'
