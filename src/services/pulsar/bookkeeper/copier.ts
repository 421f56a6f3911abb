/**
 * The program that copies a bookie's ledgers to the others, one at a time, with BookKeeper's own code. Its tool `recover` begins up
 * to 10,000 at once, so with real amounts of data their reads time out and none is finished. Java runs the source as it is. Pure.
 */

const shellClass = 'org.apache.bookkeeper.bookie.BookieShell';

/** It takes the arguments of BookKeeper's shell, `-conf FILE recover FLAGS… BOOKIE`, and runs that last to remove the cookie. */
export const copierSource = `import java.util.*;
import org.apache.bookkeeper.client.*;
import org.apache.bookkeeper.common.concurrent.FutureUtils;
import org.apache.bookkeeper.conf.*;
import org.apache.bookkeeper.net.BookieId;

final class CopyLedgers {
  /** How much of a ledger is under way at once. */
  static final long BATCH_BYTES = 8 << 20, BATCH_ENTRIES = 500;
  static final int TIMEOUT_SECONDS = 60;

  static void copy(BookKeeperAdmin admin, long id, Set<BookieId> bookie) throws Exception {
    try (var ledger = admin.openLedgerNoRecovery(id)) {
      long entryBytes = 1 + ledger.getLength() / Math.max(1, ledger.getLastAddConfirmed() + 1);
      admin.getConf().setRereplicationEntryBatchSize(Math.min(BATCH_ENTRIES, 1 + BATCH_BYTES / entryBytes));
    }
    admin.recoverBookieData(id, bookie, false, false);
  }

  /** Returns why each failed ledger has failed. */
  static List<String> copyAll(String settingsFile, Set<BookieId> bookie) throws Exception {
    var server = new ServerConfiguration();
    server.loadConf(new java.io.File(settingsFile).toURI().toURL());
    var settings = new ClientConfiguration(server).setReadEntryTimeout(TIMEOUT_SECONDS).setAddEntryTimeout(TIMEOUT_SECONDS);
    var failures = new ArrayList<String>();
    try (var client = new BookKeeper(settings)) {
      var admin = new BookKeeperAdmin(client, settings);
      for (long id : admin.listLedgers()) {
        try {
          var ensembles = FutureUtils.result(client.getLedgerManager().readLedgerMetadata(id)).getValue().getAllEnsembles();
          if (ensembles.values().stream().anyMatch(one -> one.containsAll(bookie))) copy(admin, id, bookie);
        } catch (BKException.BKNoSuchLedgerExistsOnMetadataServerException deleted) {
          // It needs no copy any more.
        } catch (BKException error) {
          failures.add("ledger " + id + ": " + error.getMessage());
        }
      }
    }
    return failures;
  }

  public static void main(String[] args) {
    try {
      var flags = List.of(args);
      var failures = copyAll(args[1], Set.of(BookieId.parse(args[args.length - 1])));
      if (!failures.isEmpty() && !flags.contains("-skipUnrecoverableLedgers"))
        throw new Exception(failures.size() + " not copied, such as " + failures.get(0));
      if (flags.contains("-deleteCookie")) ${shellClass}.main(args);
      System.exit(0);
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(1);
    }
  }
}
`;

/** BookKeeper keeps a ledger's batches in a hash set. Consecutive hash codes put them in order, so that the bookie's read-ahead is not wasted. */
export const copierFlags = ['-Xmx256m', '-XX:+UnlockExperimentalVMOptions', '-XX:hashCode=3'];

/** Runs its arguments. A Java without a compiler gets BookKeeper's shell in place of the source. */
export const copierLauncher = `"$1" --describe-module jdk.compiler >/dev/null 2>&1 || for word do
  shift
  case $word in *.java) word=${shellClass} ;; esac
  set -- "$@" "$word"
done
exec "$@"
`;
