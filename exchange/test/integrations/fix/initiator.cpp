// A QuickFIX initiator for tests. It sends each line of its input, such as "35=D|11=a|55=ETH/USD", and prints what passes its session
// and its dictionary: "in" or "out", and the message with "|" between the fields. A line such as "clock 60000" puts its clock that many ms
// ahead of the system's.

#include <algorithm>
#include <atomic>
#include <ctime>
#include <iostream>
#include <mutex>
#include <sstream>

#include <quickfix/Application.h>
#include <quickfix/FileStore.h>
#include <quickfix/Session.h>
#include <quickfix/SocketInitiator.h>

static std::atomic<long long> aheadMs;

// QuickFIX reads the clock through these two, which take the place of the C library's.
extern "C" int gettimeofday(timeval* now, void*) noexcept {
  timespec real;
  clock_gettime(CLOCK_REALTIME, &real);
  long long us = 1000000LL * real.tv_sec + real.tv_nsec / 1000 + 1000 * aheadMs;
  *now = {us / 1000000, us % 1000000};
  return 0;
}

extern "C" time_t time(time_t* seconds) noexcept {
  timeval now;
  gettimeofday(&now, nullptr);
  if (seconds != nullptr) *seconds = now.tv_sec;
  return now.tv_sec;
}

class Printer : public FIX::NullApplication {
  std::mutex mutex;

  void print(const char* direction, const FIX::Message& message) {
    std::string text = message.toString();
    std::replace(text.begin(), text.end(), '\x01', '|');
    std::lock_guard<std::mutex> lock(mutex);
    std::cout << direction << ' ' << text << std::endl;
  }

  // A message that is sent after fromAdmin has seen the Logon, but before this, waits for the next heartbeat.
  void onLogon(const FIX::SessionID&) override { print("logon", FIX::Message()); }
  void toAdmin(FIX::Message& message, const FIX::SessionID&) override {
    if (message.getHeader().getField(35) == "A") message.setField(554, password);
    print("out", message);
  }
  void fromAdmin(const FIX::Message& message, const FIX::SessionID&) throw() override { print("in", message); }
  void fromApp(const FIX::Message& message, const FIX::SessionID&) throw() override { print("in", message); }

 public:
  std::string password;
};

// Arguments: the settings file, the password, and how many ms the clock is ahead.
int main(int, char** arguments) {
  aheadMs = std::stoll(arguments[3]);
  FIX::SessionSettings settings(arguments[1]);
  FIX::FileStoreFactory stores(settings);
  Printer printer;
  printer.password = arguments[2];
  FIX::SocketInitiator initiator(printer, stores, settings);
  initiator.start();
  for (std::string line; std::getline(std::cin, line);) {
    if (line.rfind("clock ", 0) == 0) {
      aheadMs = std::stoll(line.substr(6));
      continue;
    }
    FIX::Message message;
    std::istringstream fields(line);
    for (std::string tag, value; std::getline(fields, tag, '=') && std::getline(fields, value, '|');) {
      if (tag == "35") message.getHeader().setField(35, value);
      else message.setField(std::stoi(tag), value);
    }
    FIX::Session::sendToTarget(message, *settings.getSessions().begin());
  }
  initiator.stop(true);
}
