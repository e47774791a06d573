package samsa;

/** The data that a reset removes. */
public enum Reset {
  /** Recreates the topics and groups of the seed, and deletes all others. Consumers must rejoin. */
  ALL("all"),
  /**
   * Deletes all records and the groups without members, and appends the seed's records again. Topics and
   * running consumers are unaffected, and offsets continue to grow.
   */
  KEEP_TOPICS("keep-topics"),
  /** Keeps all data. */
  NONE("none");

  /** The name in the control API. */
  final String apiName;

  Reset(String apiName) {
    this.apiName = apiName;
  }
}
