/** Sent with every response, so that clients can verify that they reached a samsa control API. */
export const API_HEADER = 'samsa-api-version'
export const API_VERSION = '1.0.0'

/** Path of the console page. Its API is below this path. */
export const CONSOLE_PATH = '/console'

/** The User-Agent header of samsa's own commands. */
export const COMMAND_USER_AGENT = 'samsa-command'
