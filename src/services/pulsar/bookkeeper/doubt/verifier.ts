/**
 * The program that verifies a bookie's copies and rewrites the bad ones in place, with BookKeeper's own client and checksums.
 * BookKeeper's tools cannot: its data integrity check asks only the index, its auditor reads two entries of a fragment, and
 * `recover` needs a spare bookie with room for everything. Java runs the source as it is. Pure.
 */

export const verifierName = 'HostkeelVerifyCopies';

/** Arguments: the bookie's settings, the file for its `Verification`, the run's name, and the doubt's `since`. */
export const verifierSource = String.raw`import io.netty.buffer.*;
import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.apache.bookkeeper.client.*;
import org.apache.bookkeeper.client.api.BKException.Code;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.WriteFlag;
import org.apache.bookkeeper.conf.*;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.*;
import org.apache.bookkeeper.proto.checksum.DigestManager;
import org.apache.bookkeeper.util.ByteBufList;

public final class ${verifierName} {
  static final int JOURNAL_HEADER = 512, LOG_HEADER = 1024, JOURNAL_PADDING = -0x100;
  /** An entry begins with its ledger, its number, the last confirmed entry and the ledger's length. */
  static final int ENTRY_HEADER = 32;
  /** At most 8 MiB of entries are under way, and at most 256. */
  static final int WINDOW = 8 << 20, LEAST_SHARE = WINDOW / 256;
  /** The agent's canary writes to ledgers from here on, which have no metadata. */
  static final long CANARIES = 1L << 62;

  static final ServerConfiguration conf = new ServerConfiguration();
  static final Semaphore window = new Semaphore(WINDOW);
  static final AtomicLong rewritten = new AtomicLong();
  /** Ledgers to try again, and those of them with an entry that no bookie returned. */
  static final Set<Long> failed = new ConcurrentSkipListSet<>(), unreadable = new ConcurrentSkipListSet<>();
  static final Map<Long, Optional<Ledger>> cache = new HashMap<>();
  static volatile boolean corrupt;
  static BookKeeper bookkeeper;
  static BookieClient client;
  static BookieId self;
  static Path result;
  static String run;
  static long ledgers, checked, reportedAt;
  static Object[] stuck = {};

  record Answer(int code, byte[] body) {
    boolean isAbsent() { return code == Code.NoSuchEntryException || code == Code.NoSuchLedgerExistsException; }
    boolean isBad() { return isAbsent() || code == Code.ReadException || code == Code.DigestMatchException; }
  }

  static long field(byte[] body, int index) { return java.nio.ByteBuffer.wrap(body).getLong(8 * index); }

  static final class Ledger {
    final long id;
    final LedgerMetadata metadata;
    final DigestManager digests;
    final byte[] key;
    final AtomicInteger largest = new AtomicInteger();

    Ledger(long id, LedgerMetadata metadata) throws Exception {
      this.id = id;
      this.metadata = metadata;
      var type = BookKeeper.DigestType.toProtoDigestType(BookKeeper.DigestType.fromApiDigestType(metadata.getDigestType()));
      digests = DigestManager.instantiate(id, metadata.getPassword(), type, UnpooledByteBufAllocator.DEFAULT, false);
      key = DigestManager.generateMasterKey(metadata.getPassword());
    }

    boolean isIntact(long entry, byte[] body) {
      try {
        digests.verifyDigestAndReturnData(entry, Unpooled.wrappedBuffer(body));
        return true;
      } catch (BKException.BKDigestMatchException mismatch) {
        return false;
      }
    }

    List<BookieId> holders(long entry) {
      List<BookieId> ensemble = metadata.getEnsembleAt(entry), holders = new ArrayList<>();
      for (int copy = 0; copy < metadata.getWriteQuorumSize(); copy++)
        holders.add(ensemble.get((int) ((entry + copy) % ensemble.size())));
      return holders;
    }

    /** Entry -1 is the bookie's last one. */
    CompletableFuture<Answer> read(BookieId bookie, long entry) {
      var answer = new CompletableFuture<Answer>();
      client.readEntry(bookie, id, entry, (code, l, e, buffer, c) ->
          answer.complete(new Answer(code, code == Code.OK ? ByteBufUtil.getBytes(buffer) : null)), null, BookieProtocol.FLAG_NONE);
      return answer.thenApply(got -> {
        if (got.body == null) return got;
        largest.accumulateAndGet(got.body.length, Math::max);
        if (got.body.length >= ENTRY_HEADER && isIntact(entry < 0 ? field(got.body, 1) : entry, got.body)) return got;
        return new Answer(Code.DigestMatchException, null);
      });
    }

    /** The first intact copy of another bookie. Absent only if all of them say so. */
    CompletableFuture<Answer> readElsewhere(long entry) {
      var found = CompletableFuture.completedFuture(new Answer(Code.NoSuchEntryException, null));
      for (BookieId other : holders(entry))
        if (!other.equals(self))
          found = found.thenCompose(before -> before.body != null
              ? CompletableFuture.completedFuture(before)
              : read(other, entry).thenApply(next -> next.isAbsent() ? before : next));
      return found;
    }

    /** As autorecovery writes, so that a fenced ledger takes it. */
    CompletableFuture<Boolean> write(long entry, byte[] body) {
      var done = new CompletableFuture<Boolean>();
      client.addEntry(self, id, key, entry, ByteBufList.get(Unpooled.wrappedBuffer(body)), (code, l, e, b, c) -> {
        if (code == Code.OK) rewritten.incrementAndGet();
        done.complete(code == Code.OK);
      }, null, BookieProtocol.FLAG_RECOVERY_ADD, false, WriteFlag.NONE);
      return done;
    }

    /** Starts to verify one entry. journaled: its bytes, if they are at hand. An unconfirmed entry may exist nowhere. */
    void verify(long entry, byte[] journaled, boolean isConfirmed) throws Exception {
      int size = journaled != null ? journaled.length : largest.get() > 0 ? largest.get() : WINDOW / 8;
      long average = metadata.getLastEntryId() < 0 ? 0 : metadata.getLength() / (metadata.getLastEntryId() + 1);
      int share = (int) Math.min(WINDOW, Math.max(LEAST_SHARE, Math.max(size, average)));
      window.acquire(share);
      read(self, entry).thenCompose(own -> {
        if (!own.isBad()) return CompletableFuture.completedFuture(own.body != null);
        var source = journaled == null ? readElsewhere(entry) : CompletableFuture.completedFuture(new Answer(Code.OK, journaled));
        return source.thenCompose(copy -> {
          if (copy.body != null) {
            if (own.code == Code.DigestMatchException) corrupt = true;
            return write(entry, copy.body);
          }
          boolean wasNeverStored = !isConfirmed && own.isAbsent() && copy.isAbsent();
          if (!wasNeverStored) unreadable.add(id);
          return CompletableFuture.completedFuture(wasNeverStored);
        });
      }).whenComplete((isGood, error) -> {
        if (error != null || !isGood) failed.add(id);
        window.release(share);
      });
    }

    void verifyAll() throws Exception {
      var segments = metadata.getAllEnsembles();
      long confirmed = metadata.isClosed() ? metadata.getLastEntryId() : segments.lastKey() - 1, last = confirmed;
      // An open ledger is not fenced. What its writer adds from now on goes to a sound process.
      if (!metadata.isClosed() && segments.lastEntry().getValue().contains(self))
        for (BookieId bookie : segments.lastEntry().getValue()) {
          Answer end = read(bookie, -1).get();
          if (end.body != null) {
            last = Math.max(last, field(end.body, 1));
            confirmed = Math.max(confirmed, field(end.body, 2));
          } else if (!end.isAbsent()) {
            failed.add(id);
            if (end.isBad()) unreadable.add(id);
          }
        }
      for (var segment : segments.entrySet()) {
        if (!segment.getValue().contains(self)) continue;
        Long next = segments.higherKey(segment.getKey());
        for (long entry = segment.getKey(); entry <= last && (next == null || entry < next); entry++)
          if (holders(entry).contains(self)) verify(entry, null, entry <= confirmed);
      }
    }
  }

  /** Empty if it was deleted. */
  static Optional<Ledger> open(long id) throws Exception {
    try {
      return Optional.of(new Ledger(id, bookkeeper.getLedgerManager().readLedgerMetadata(id).get().getValue()));
    } catch (ExecutionException error) {
      if (error.getCause() instanceof BKException.BKNoSuchLedgerExistsOnMetadataServerException) return Optional.empty();
      throw error;
    }
  }

  interface Visitor { void visit(Ledger ledger, long entry, byte[] body, long offset) throws Exception; }

  /** Visits the entries of existing ledgers in a journal or an entry log, as far as their lengths lead. */
  static void scan(File file, int header, Visitor visitor) throws Exception {
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file.toPath()), 1 << 16))) {
      in.skipNBytes(header);
      for (long offset = header; ; ) {
        int size = in.readInt();
        if (size == JOURNAL_PADDING && header == JOURNAL_HEADER) {
          in.skipNBytes(in.readInt());
          continue;
        }
        if (size <= 0 || size > conf.getNettyMaxFrameSizeBytes()) return;
        byte[] body = new byte[size];
        in.readFully(body);
        long id = size < ENTRY_HEADER ? -1 : field(body, 0);
        if (id >= 0 && id < CANARIES && field(body, 1) >= 0) {
          if (cache.size() > 20_000) cache.clear();
          if (!cache.containsKey(id)) cache.put(id, open(id));
          if (cache.get(id).isPresent()) visitor.visit(cache.get(id).get(), field(body, 1), body, offset + 4);
        }
        offset += 4 + size;
      }
    } catch (EOFException | NoSuchFileException ended) {
      // The bookie still writes to the file, or has removed it.
    }
  }

  static List<File> filesIn(File[] directories, String suffix, long since) {
    List<File> files = new ArrayList<>();
    for (File directory : directories)
      Collections.addAll(files, new File(directory, "current").listFiles(f -> f.getName().endsWith(suffix) && f.lastModified() >= since));
    Collections.sort(files);
    return files;
  }

  /** Compaction checks no checksum, and would put a torn entry in the place of its rewritten copy. It skips ledger -1. */
  static void disownTornEntries(long since) throws Exception {
    for (File log : filesIn(conf.getLedgerDirs(), ".log", since))
      scan(log, LOG_HEADER, (ledger, entry, body, offset) -> {
        if (ledger.isIntact(entry, body)) return;
        System.out.printf("entry %d of ledger %d is torn, at byte %d of %s%n", entry, ledger.id, offset, log);
        try (var out = Files.newByteChannel(log.toPath(), StandardOpenOption.WRITE, StandardOpenOption.DSYNC)) {
          out.position(offset).write(java.nio.ByteBuffer.allocate(8).putLong(0, -1));
        }
      });
  }

  /** The journals have the recent entries even if all bookies were damaged at once. */
  static void verifyJournaled(java.util.function.LongPredicate isWanted) throws Exception {
    cache.clear();
    for (File journal : filesIn(conf.getJournalDirs(), ".txn", 0))
      scan(journal, JOURNAL_HEADER, (ledger, entry, body, offset) -> {
        if (isWanted.test(ledger.id) && ledger.holders(entry).contains(self) && ledger.isIntact(entry, body))
          ledger.verify(entry, body, true);
      });
    awaitAll();
  }

  static void verifyLedgers(Iterable<Long> ids) throws Exception {
    for (long id : ids) {
      try {
        var ledger = open(id);
        if (ledger.isPresent()) ledger.get().verifyAll();
      } catch (ExecutionException withoutZooKeeper) {
        failed.add(id);
      }
      checked++;
      if (System.nanoTime() - reportedAt > 5e9) report(false);
    }
    awaitAll();
  }

  static void awaitAll() throws InterruptedException {
    window.acquire(WINDOW);
    window.release(WINDOW);
  }

  static void report(boolean done) throws IOException {
    String json = String.format(Locale.ROOT,
        "{\"run\":\"%s\",\"done\":%b,\"ledgers\":%d,\"verified\":%d,\"rewritten\":%d,\"corrupt\":%b,\"unreadable\":%s}%n",
        run, done, Math.max(ledgers, checked), Math.max(0, checked - failed.size()), rewritten.get(), corrupt, Arrays.toString(stuck));
    Files.move(Files.writeString(Path.of(result + ".new"), json), result, StandardCopyOption.ATOMIC_MOVE);
    reportedAt = System.nanoTime();
  }

  static void verify(long since) throws Exception {
    var settings = new ClientConfiguration(conf);
    settings.setClientRole(ClientConfiguration.CLIENT_ROLE_SYSTEM).setUseV2WireProtocol(false);
    settings.setReadEntryTimeout(30).setAddEntryTimeout(30).setNumIOThreads(2).setNumWorkerThreads(2);
    bookkeeper = new BookKeeper(settings);
    client = bookkeeper.getClientCtx().getBookieClient();
    self = BookieId.parse(conf.getBookieId());
    var admin = new BookKeeperAdmin(bookkeeper);
    disownTornEntries(since);
    verifyJournaled(id -> true);
    for (long id : admin.listLedgers()) ledgers++;
    verifyLedgers(admin.listLedgers());
    for (long round = 0, seconds = 0; !failed.isEmpty(); round++) {
      if (round > 0) stuck = unreadable.stream().limit(100).map(id -> "\"" + id + "\"").toArray();
      report(false);
      TimeUnit.SECONDS.sleep(Math.max(Math.min(5 * round, 20), Math.min(seconds, 600)));
      long began = System.nanoTime();
      Set<Long> again = new TreeSet<>(failed);
      checked -= again.size();
      failed.clear();
      unreadable.clear();
      verifyJournaled(again::contains);
      verifyLedgers(again);
      seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    }
    stuck = new Object[0];
    report(true);
  }

  public static void main(String[] args) {
    try {
      conf.loadConf(new File(args[0]).toURI().toURL());
      result = Path.of(args[1]);
      run = args[2];
      verify(Long.parseLong(args[3]));
      System.exit(0);
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(1);
    }
  }
}
`;
