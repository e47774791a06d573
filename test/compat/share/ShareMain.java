/** {@link Main} with the share group scenarios. */
public final class ShareMain {
    private ShareMain() {
    }

    public static void main(String[] args) throws Exception {
        Acknowledgements.addTo(Main.SCENARIOS);
        Locks.addTo(Main.SCENARIOS);
        Reading.addTo(Main.SCENARIOS);
        Kills.addTo(Main.SCENARIOS);
        Main.main(args);
    }
}
